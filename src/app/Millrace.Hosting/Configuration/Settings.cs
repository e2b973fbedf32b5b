using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.FileProviders.Physical;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Imaging.Formats;

namespace Millrace.Hosting.Configuration;

/// <summary>Loads the settings and validates them before use, so that all errors are reported together.</summary>
internal static class Settings
{
    /// <summary>The environment variable that enables fault injection in test builds of the kernel.</summary>
    public const string FaultVariable = "MILLRACE_KERNEL_FAULTS";

    /// <summary>The name of the setting that the <c>--metrics-urls</c> option sets.</summary>
    public const string MetricsSetting = "Telemetry:MetricsUrls";

    private const string WatchSwitch = "ASPNETCORE_hostBuilder__reloadConfigOnChange";

    /// <summary>
    /// Creates an application builder that does not watch settings files for changes. Settings are read only once, and
    /// the watcher would monitor every subdirectory next to <c>appsettings.json</c>, including stored objects. In a
    /// benchmark, the watcher used 0.27 ms of the 12.9 ms of CPU time per durable job.
    /// </summary>
    public static WebApplicationBuilder CreateBuilder()
    {
        // File watching must be disabled through an environment variable, because the builder starts watching before it
        // reads command-line arguments.
        Environment.SetEnvironmentVariable(WatchSwitch, "false");
        try
        {
            return WebApplication.CreateSlimBuilder();
        }
        catch (Exception exception) when (exception is DirectoryNotFoundException or FileNotFoundException
            or ArgumentException { ParamName: "contentRootPath" })
        {
            throw new IOException(
                $"The working directory '{new FileInfo("/proc/self/cwd").LinkTarget}' was removed, or this user cannot "
                + "access it. Change to another directory, for example with 'cd /'.", exception);
        }
        catch (InvalidDataException exception)
        {
            throw new UsageException($"{exception.Message} {exception.GetBaseException().Message}", exception);
        }
    }

    /// <summary>Gives <c>--urls</c> precedence over <c>Kestrel:Endpoints</c> in every later builder.</summary>
    public static void PreferListenUrls() =>
        Environment.SetEnvironmentVariable("ASPNETCORE_" + WebHostDefaults.PreferHostingUrlsKey, "true");

    /// <summary>Returns the files that were read without being named, such as <c>appsettings.json</c>.</summary>
    public static IEnumerable<string> FindImplicitFiles(ConfigurationManager configuration) =>
        configuration.Sources.OfType<FileConfigurationSource>().Where(source => source is not SettingsFile)
            .Select(source => source.FileProvider?.GetFileInfo(source.Path!).PhysicalPath ?? "").Where(File.Exists);

    /// <summary>
    /// Adds a JSON settings file. Environment variables and sources added later, such as the command line, take
    /// precedence over it.
    /// </summary>
    /// <param name="isOptional">Whether the file can be missing, as a data directory's own settings file can.</param>
    /// <exception cref="UsageException">The file is missing or is not valid JSON.</exception>
    public static void AddFile(ConfigurationManager configuration, string path, bool isOptional = false)
    {
        var full = Path.GetFullPath(path);
        if (!File.Exists(full))
        {
            if (isOptional) return;
            throw new UsageException($"--settings: The file '{path}' does not exist or is not accessible.");
        }
        // The default file provider ignores files whose names start with a dot.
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
            configuration.Sources.Insert(GetInsertIndex(configuration.Sources), file);
        }
        catch (InvalidDataException exception)
        {
            var reason = exception.GetBaseException().Message;
            throw new UsageException($"The settings file '{path}' could not be read: {reason}", exception);
        }
    }

    // Returns the index of the source for unprefixed environment variables, so that a file inserted there has lower
    // precedence. Sources for prefixed variables belong to the host and come earlier in the list.
    private static int GetInsertIndex(IList<IConfigurationSource> sources)
    {
        var environment = sources.LastOrDefault(
            source => source is EnvironmentVariablesConfigurationSource { Prefix: null or "" });
        return environment is null ? sources.Count : sources.IndexOf(environment);
    }

    /// <summary>Registers <see cref="ImageLimits"/> from the <c>Limits</c> section, with range validation.</summary>
    public static void AddLimits(IServiceCollection services)
    {
        services.AddSettings<ImageLimits>();
        services.AddSingleton(provider => provider.GetRequiredService<IOptions<ImageLimits>>().Value);
    }

    /// <summary>
    /// Copies the fault injection variable to the settings. Only test builds of the kernel accept it; a production
    /// kernel fails to start if it is set.
    /// </summary>
    public static void AddFaultSwitch(Dictionary<string, string?> settings)
    {
        if (Environment.GetEnvironmentVariable(FaultVariable) is { } faults)
            settings["Worker:Pool:FaultSwitch"] = faults;
    }

    /// <summary>
    /// Validates a role's settings. Returns one message, including the setting name, for each setting that is unknown,
    /// of the wrong type, out of range or missing.
    /// </summary>
    /// <param name="services">
    /// The services before the host is built. Building the host reads settings and would throw on the first invalid
    /// one.
    /// </param>
    public static IReadOnlyList<string> Validate(IServiceCollection services)
    {
        using var provider = services.BuildServiceProvider();
        var configuration = provider.GetRequiredService<IConfiguration>();
        var given = ConfiguredSetting.Read(configuration);
        var unusable = SettingsCheck.FindInvalid(given.Where(OtherRolesSettings.CreateIsReadPredicate(services)));
        var failures = unusable.Count == 0
            ? RunValidators(provider)
            : ValidateWithout(services, configuration, [.. unusable.Keys]);
        return [.. GetUnknownErrors(given), .. unusable.Values, .. failures];
    }

    /// <summary>Validates each configured setting on its own, regardless of which role reads it.</summary>
    public static IReadOnlyList<string> Validate(IReadOnlyList<ConfiguredSetting> given) =>
        [.. GetUnknownErrors(given), .. SettingsCheck.FindInvalid(given).Values];

    /// <summary>
    /// Creates the exception for a missing required setting. The exception includes all other settings errors, because
    /// the missing setting might be misspelled.
    /// </summary>
    public static UsageException CreateMissingException(IConfiguration configuration, string sentence) =>
        new([.. Validate(ConfiguredSetting.Read(configuration)), sentence]);

    private static IEnumerable<string> GetUnknownErrors(IReadOnlyList<ConfiguredSetting> given) =>
        SettingsCheck.FindUnknown(given).Concat(SettingsCheck.FindMisspelled(GetVariableNames()));

    private static IEnumerable<string> GetVariableNames() =>
        Environment.GetEnvironmentVariables().Keys.OfType<string>().Order(StringComparer.Ordinal);

    // The binder stops at the first unparsable value, so validate again without those values to find the other errors.
    private static IEnumerable<string> ValidateWithout(
        IServiceCollection services, IConfiguration configuration, IReadOnlyList<string> unusable)
    {
        var others = configuration.AsEnumerable().ExceptBy(
            unusable, setting => setting.Key, StringComparer.OrdinalIgnoreCase);
        var again = new ServiceCollection();
        foreach (var service in services) ((IServiceCollection)again).Add(service);
        again.AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(others).Build());
        using var provider = again.BuildServiceProvider();
        // Omit the "required" errors that result from removing an invalid value.
        return RunValidators(provider).Where(
            failure => !unusable.Any(key => failure.StartsWith(key, StringComparison.OrdinalIgnoreCase)));
    }

    private static IReadOnlyList<string> RunValidators(ServiceProvider provider)
    {
        try
        {
            // All validators of the settings are synchronous.
            provider.GetService<IAsyncStartupValidator>()?.ValidateAsync().GetAwaiter().GetResult();
            return [];
        }
        catch (OptionsValidationException exception)
        {
            return [.. FormatFailures(exception)];
        }
        catch (AggregateException exception)
        {
            return [.. exception.InnerExceptions.OfType<OptionsValidationException>().SelectMany(FormatFailures)];
        }
        catch (InvalidOperationException exception)
        {
            // The binder throws this for an invalid value in a list. The message includes the setting and its value.
            return [exception.Message];
        }
    }

    private static IEnumerable<string> FormatFailures(OptionsValidationException exception) =>
        exception.Failures.Select(failure => SettingsCheck.FormatFailure(failure, exception.OptionsType));
}
