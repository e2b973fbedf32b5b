using Microsoft.Extensions.Logging;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Dialects;
using Millrace.Urls;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Owners;

/// <summary>The dialects of the server's own URLs, as configured in the settings.</summary>
public sealed partial class ServerDialects
{
    private const string DirectoryUrl = "local:///";

    private readonly SourceOptions _sources;

    public ServerDialects(ImageServingOptions options, SourceOptions sources, ImageUrlRules rules)
    {
        _sources = sources;
        All = [.. DialectMount.CreateAll(GetSettings(options)).Select(mount => Mount(mount, rules))];
    }

    /// <summary>The dialects in the order in which requests are matched.</summary>
    public IReadOnlyList<OwnerDialect> All { get; }

    /// <summary>Returns the first error in the dialect settings, or null.</summary>
    public static string? Check(ImageServingOptions options) =>
        DialectSettingsCheck.Check(GetSettings(options)) is { } error ? $"Dialects: {error}" : null;

    // Returns the entries of Pictures:Dialects, and the one for Pictures:Dialect.
    private static IReadOnlyList<DialectSettings> GetSettings(ImageServingOptions options)
    {
        var name = options.Dialect;
        if (name.Length == 0 || options.Dialects.Any(each => each.Name == name && IsAtRoot(each)))
            return options.Dialects;
        return [.. options.Dialects, new() { Name = name }];
    }

    /// <summary>Returns an error if a dialect accepts unsigned URLs without the required lists, or null.</summary>
    /// <param name="isOpen">Whether the server runs with <c>--open</c>, which needs no list of sizes.</param>
    internal string? FindUnrestricted(bool isOpen)
    {
        foreach (var (mount, rules, _) in All)
        {
            var name = mount.Dialect.Name;
            var hasSources = rules.BaseUrl.Length > 0 || mount.Settings.Sources.Count > 0 || _sources.Allowed.Count > 0;
            if (mount.IsUnsigned && !hasSources)
            {
                return $"The dialect {name} accepts unsigned URLs, so it requires allowed sources. Use serve --images, "
                    + "or set BaseUrl or Sources in its entry in Pictures:Dialects.";
            }
            if (!mount.Dialect.HasSignatures && !mount.RestrictsSizes && !isOpen)
            {
                return $"The dialect {name} has no signatures, so it requires allowed sizes. Set Pictures:Dialects to "
                    + $$"""[{"Name": "{{name}}", "Sizes": ["640", "300x200"]}] with your sizes, or use --open for a """
                    + "local trial.";
            }
        }
        return null;
    }

    /// <summary>Logs each dialect that could require signatures but accepts unsigned URLs of any size.</summary>
    internal void WarnIfUnsigned(ILogger log)
    {
        foreach (var (mount, _, _) in All.Where(each => each.Mount is { IsUnsigned: true, RestrictsSizes: false }))
            LogUnsigned(log, mount.Dialect.Name);
    }

    /// <summary>Logs each dialect that rejects every URL if the imgproxy command has no signing pair.</summary>
    internal void WarnIfKeyless(ILogger log)
    {
        foreach (var (mount, _, _) in All.Where(each => each.Mount.Dialect != UrlDialects.Default))
        {
            if (mount is { IsUnsigned: false, Settings.Key: null or "" }) LogKeyless(log, mount.Dialect.Name);
        }
    }

    [LoggerMessage(3121, LogLevel.Warning,
        "The dialect {Dialect} has no key, so it rejects all URLs. Set Key or AllowUnsigned in its entry in "
        + "Pictures:Dialects.")]
    private static partial void LogKeyless(ILogger log, string dialect);

    [LoggerMessage(3120, LogLevel.Warning,
        "The dialect {Dialect} accepts unsigned URLs of any size. Before you expose the server, give the dialect an "
        + "entry in Pictures:Dialects with a Key or with Sizes.")]
    private static partial void LogUnsigned(ILogger log, string dialect);

    private static bool IsAtRoot(DialectSettings settings) =>
        string.IsNullOrEmpty(settings.Host) && string.IsNullOrEmpty(settings.PathPrefix);

    private OwnerDialect Mount(DialectMount mount, ImageUrlRules server)
    {
        var rules = mount.Apply(server with { PathPrefix = "" });
        // imgproxy prepends its base URL to absolute sources too, and its URLs name the directory as local:///.
        if (rules.BaseUrl.Length == 0 && _sources.Folder.Length > 0 && mount.Dialect != UrlDialects.Default)
            rules = rules with { BaseUrl = DirectoryUrl };
        var allowed = _sources.CreateAllowList();
        return new(mount, rules, _ => true)
        {
            ServerAllowsSource = source => OriginalPath.IsSource(source) || allowed.AllowsSource(source),
        };
    }
}
