using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Sources;
using Millrace.Hosting.Imgproxy;
using Millrace.Urls;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary>A URL with the dialect, rules and keys that the server would use for it.</summary>
/// <param name="Location">The URL, whose target excludes the dialect's path prefix.</param>
/// <param name="PathPrefix">The server's path prefix.</param>
internal sealed record UrlCommandContext(
    UrlLocation Location, string PathPrefix, MountedDialect Mounted, SigningPolicy Signing)
{
    /// <summary>The base that stands for the unknown site of a dialect that the settings do not mount.</summary>
    private const string ExampleBaseUrl = "https://your-site.example/";

    private static readonly SigningPolicy SampleSigning = new([new("sample", "00", "00")], UrlSignature.BytesMax);

    public ImageUrlRules Rules => Mounted.Rules;

    public bool IsImgproxy => Mounted.Dialect == UrlDialects.Default;

    /// <summary>Finds the dialect of a URL.</summary>
    /// <param name="name">The dialect to use, or null to select it as the server would.</param>
    /// <exception cref="InvalidDataException">The settings are invalid, or no dialect matches the URL.</exception>
    public static UrlCommandContext Create(string url, string? name, IConfiguration configuration)
    {
        var rules = UrlRules.Read(configuration);
        var options = configuration.GetSection(ImageServingOptions.Section).Get<ImageServingOptions>() ?? new();
        var sources = configuration.GetSection(SourceOptions.Section).Get<SourceOptions>() ?? new();
        if (ServerDialects.Check(options) is { } error) throw new InvalidDataException($"Pictures:{error}");
        var location = UrlLocation.Split(url, rules.PathPrefix);
        var target = location.Target;
        name ??= options is { Dialect: "", Dialects: [] } ? FindByPath(target) : null;
        var all = new ServerDialects(options with { Dialect = name ?? options.Dialect }, sources, rules).All;
        var mounted = MountedDialect.Find(
            [.. all.Where(each => name is null || each.Dialect.Name == name)], location.Host, ref target)
            ?? throw new InvalidDataException(DescribeMismatch(all));
        var signing = new SigningPolicy(UrlRules.ReadSigningPairs(configuration), options.SignatureSize)
        {
            Trusted = options.TrustedSignatures,
        };
        return new(
            location with { Target = target }, rules.PathPrefix, AddPlaceholders(mounted, location),
            mounted.Mount.Apply(signing));
    }

    /// <summary>Parses a target as the server would if its signature were valid.</summary>
    public UrlParseResult ParseAsSigned(string target)
    {
        var signing = SampleSigning with { SignatureLength = Signing.SignatureLength };
        return Mounted.Mount.Parse(Mounted.Dialect.Sign(target, signing), signing, Rules);
    }

    private static string? FindByPath(string target) => UrlDialects.All.FirstOrDefault(
        each => each.FixedPath.Length > 0 && target.StartsWith(each.FixedPath, StringComparison.Ordinal))?.Name;

    private static string DescribeMismatch(IEnumerable<MountedDialect> all) =>
        "The URL does not match the host name and path of any dialect. Expected: "
        + string.Join(", ", all.Select(each => $"{each.Mount.Settings}{each.Dialect.FixedPath.TrimStart('/')}")) + ".";

    // Fills in what this command cannot know: a tenant's settings are stored in the management service, and the base
    // URL may come from the server's command line.
    private static MountedDialect AddPlaceholders(MountedDialect mounted, UrlLocation location)
    {
        if (mounted is { Dialect.HasSignatures: false, Rules.BaseUrl: "" })
            mounted = mounted with { Rules = mounted.Rules with { BaseUrl = ExampleBaseUrl }, Sources = null };
        if (location.Tenant is null) return mounted;
        var presets = location.Target.Split('/').Select(option => option.Split(':'))
            .Where(option => option is ["pr" or "preset", _, ..]).SelectMany(option => option.Skip(1)).Distinct()
            .ToDictionary(name => name, name => mounted.Rules.Presets.GetValueOrDefault(name, ""));
        return mounted with
        {
            Rules = mounted.Rules with { Presets = presets, OnlyPresets = false },
            Sources = null,
        };
    }
}
