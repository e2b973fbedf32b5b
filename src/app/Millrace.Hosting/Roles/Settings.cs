using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.FileProviders.Physical;
using Microsoft.Extensions.Options;
using Millrace.Imaging.Formats;

namespace Millrace.Hosting.Roles;

/// <summary>Checks all that was configured before any of it is used, so that what is wrong is told at once.</summary>
internal static class Settings
{
    /// <summary>The environment variable that turns on faults in test builds of the kernel.</summary>
    public const string FaultVariable = "MILLRACE_KERNEL_FAULTS";

    /// <summary>The setting behind <c>--metrics-urls</c>.</summary>
    public const string MetricsSetting = "Telemetry:MetricsUrls";

    private const string WatchSwitch = "ASPNETCORE_hostBuilder__reloadConfigOnChange";

    /// <summary>
    /// A builder that watches no files: settings are read once, and to watch the folder of <c>appsettings.json</c> is
    /// to watch all below it, the objects of a data folder too (0.27 ms of a durable job's 12.9 ms of CPU time).
    /// </summary>
    public static WebApplicationBuilder Builder()
    {
        // The only way: what the builder adds watches from then on, and arguments are read too late.
        Environment.SetEnvironmentVariable(WatchSwitch, "false");
        return WebApplication.CreateSlimBuilder();
    }

    /// <summary>
    /// Reads a file of settings. The environment goes before it, and so does what is added later, as the command line.
    /// </summary>
    /// <param name="configuration">Of the role.</param>
    /// <param name="path">Of the file.</param>
    /// <param name="isOptional">Whether the file may be missing: a folder's own, which nobody has named.</param>
    /// <exception cref="InvalidDataException">It is missing or no JSON; the message says where.</exception>
    public static void AddFile(ConfigurationManager configuration, string path, bool isOptional = false)
    {
        var full = Path.GetFullPath(path);
        if (!File.Exists(full))
        {
            if (isOptional) return;
            throw new InvalidDataException($"--settings: there is no file '{path}'.");
        }
        // The usual provider does not see files whose names begin with a dot.
        var folder = new PhysicalFileProvider(Path.GetDirectoryName(full)!, ExclusionFilters.None);
        var file = new SettingsFile
        {
            FullPath = full,
            FileProvider = folder,
            Path = Path.GetFileName(full),
            ReloadOnChange = false,
        };
        try
        {
            configuration.Sources.Insert(PlaceOf(configuration.Sources), file);
        }
        catch (InvalidDataException exception)
        {
            var reason = exception.GetBaseException().Message;
            throw new InvalidDataException($"'{path}' cannot be read: {reason}", exception);
        }
    }

    // Before the environment that has no prefix; those with one are the host's own, and stand at the beginning.
    private static int PlaceOf(IList<IConfigurationSource> sources)
    {
        var environment = sources.LastOrDefault(
            source => source is EnvironmentVariablesConfigurationSource { Prefix: null or "" });
        return environment is null ? sources.Count : sources.IndexOf(environment);
    }

    /// <summary>Adds <see cref="ImageLimits"/> from the section <c>Limits</c>, with a check of their ranges.</summary>
    public static void AddLimits(IServiceCollection services)
    {
        services.AddOptions<ImageLimits>().BindConfiguration("Limits").ValidateOnStart();
        services.AddSingleton<IValidateOptions<ImageLimits>, ImageLimitsValidator>();
        services.AddSingleton(provider => provider.GetRequiredService<IOptions<ImageLimits>>().Value);
    }

    /// <summary>
    /// Passes on the fault switch of the environment, which only test builds of the kernel take: a production kernel
    /// refuses to start with it.
    /// </summary>
    public static void AddFaultSwitch(Dictionary<string, string?> settings)
    {
        if (Environment.GetEnvironmentVariable(FaultVariable) is { } faults)
            settings["Worker:Pool:FaultSwitch"] = faults;
    }

    /// <summary>
    /// All that is wrong, a sentence each with the setting's name: what nobody reads, what is of the wrong kind, out of
    /// range or missing. Empty when all is well.
    /// </summary>
    /// <param name="services">
    /// Not built yet: the host itself reads settings while it is built, and would throw at the first that is wrong.
    /// </param>
    public static IReadOnlyList<string> Failures(IServiceCollection services)
    {
        using var provider = services.BuildServiceProvider();
        var configuration = provider.GetRequiredService<IConfiguration>();
        var given = GivenSetting.Read(configuration);
        var unusable = SettingsCheck.Unusable(given.Where(OtherRolesSettings.ReadBy(services)));
        var failures = unusable.Count == 0
            ? FailuresOf(provider)
            : FailuresWithout(services, configuration, [.. unusable.Keys]);
        return [.. Unread(given), .. unusable.Values, .. failures];
    }

    /// <summary>What is wrong with given settings by themselves, whichever role they are for.</summary>
    public static IReadOnlyList<string> Failures(IReadOnlyList<GivenSetting> given) =>
        [.. Unread(given), .. SettingsCheck.Unusable(given).Values];

    /// <summary>
    /// What to throw when a role lacks something: it names what else is wrong too, as the missing one may be misspelt.
    /// </summary>
    public static SettingsException Missing(IConfiguration configuration, string sentence) =>
        new([.. Failures(GivenSetting.Read(configuration)), sentence]);

    private static IEnumerable<string> Unread(IReadOnlyList<GivenSetting> given) =>
        SettingsCheck.Unknown(given).Concat(SettingsCheck.Misspelt(Variables()));

    private static IEnumerable<string> Variables() =>
        Environment.GetEnvironmentVariables().Keys.OfType<string>().Order(StringComparer.Ordinal);

    // The binder gives up at the first text that is no value, and nothing else would be told.
    private static IEnumerable<string> FailuresWithout(
        IServiceCollection services, IConfiguration configuration, IReadOnlyList<string> unusable)
    {
        var others = configuration.AsEnumerable().ExceptBy(
            unusable, setting => setting.Key, StringComparer.OrdinalIgnoreCase);
        var again = new ServiceCollection();
        foreach (var service in services) ((IServiceCollection)again).Add(service);
        again.AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(others).Build());
        using var provider = again.BuildServiceProvider();
        // Without its value a required one is said to be missing.
        return FailuresOf(provider).Where(
            failure => !unusable.Any(key => failure.StartsWith(key, StringComparison.OrdinalIgnoreCase)));
    }

    private static IReadOnlyList<string> FailuresOf(ServiceProvider provider)
    {
        try
        {
            provider.GetService<IStartupValidator>()?.Validate();
            return [];
        }
        catch (OptionsValidationException exception)
        {
            return [.. Named(exception)];
        }
        catch (AggregateException exception)
        {
            return [.. exception.InnerExceptions.OfType<OptionsValidationException>().SelectMany(Named)];
        }
        catch (InvalidOperationException exception)
        {
            // The binder's own, for what is no value inside a list: it names the setting and its value.
            return [exception.Message];
        }
    }

    private static IEnumerable<string> Named(OptionsValidationException exception) =>
        exception.Failures.Select(failure => SettingsCheck.Named(failure, exception.OptionsType));
}

/// <summary>The settings cannot be used.</summary>
/// <param name="failures">A sentence for each that is wrong, for people.</param>
internal sealed class SettingsException(IReadOnlyList<string> failures) : IOException(string.Join(' ', failures))
{
    /// <summary>A sentence for each that is wrong.</summary>
    public IReadOnlyList<string> Failures => failures;
}

/// <summary>Checks the ranges named on <see cref="ImageLimits"/>.</summary>
[OptionsValidator]
internal sealed partial class ImageLimitsValidator : IValidateOptions<ImageLimits>;
