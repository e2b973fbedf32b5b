using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Sources;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;
using Millrace.Urls.Queries;

namespace Millrace.Url;

/// <summary>A URL with the dialect, rules and keys that the server's settings define for it.</summary>
/// <param name="Owner">The server's settings, with only the URL's dialect.</param>
internal sealed record ConfiguredUrl(UrlLocation Location, UrlOwner Owner)
{
    /// <summary>The base that stands for the unknown site of a dialect that the settings do not mount.</summary>
    private const string ExampleBaseUrl = "https://your-site.example/";

    public DialectMount Mount => Owner.Dialects[0].Mount;

    /// <summary>Finds the dialect of a URL.</summary>
    /// <param name="name">The dialect to use, or null to select it as the server would.</param>
    /// <exception cref="UsageException">The settings are invalid, or no dialect matches the URL.</exception>
    public static ConfiguredUrl Create(UrlLocation location, string? name, IConfiguration configuration)
    {
        CheckTenant(location);
        var rules = UrlRules.Read(configuration);
        var options = configuration.GetSection(ImageServingOptions.Section).Read<ImageServingOptions>() ?? new();
        var sources = configuration.GetSection(SourceOptions.Section).Read<SourceOptions>() ?? new();
        if (ServerDialects.Check(options) is { } error) throw new UsageException($"Pictures:{error}");
        var target = location.Target;
        name ??= options is { Dialect: "", Dialects: [] } ? FindByPath(target) : null;
        var all = new ServerDialects(options with { Dialect = name ?? options.Dialect }, sources, rules).All;
        var owner = new UrlOwner(rules.PathPrefix, options.CreateSigningPolicy(isOpen: false), all)
        {
            MayLackKeys = true,

            // The settings do not tell whether the server runs with --open.
            IsOpen = options.Site.Length == 0,
        };
        var mounted = all.Where(each => name is null || each.Mount.Dialect.Name == name)
            .FirstOrDefault(each => each.Mount.Matches(location.Host, target))
            ?? throw new UsageException(owner.DescribeMismatch());
        return new(location, owner with { Dialects = [AddPlaceholders(mounted, location)] });
    }

    private static void CheckTenant(UrlLocation location)
    {
        if (location.Tenant is not { } tenant || IdentityNames.IsValid(tenant)) return;
        throw new UsageException($"'{tenant}' is not a tenant ID. To find a tenant by name, connect to its "
            + "running server with --data or --management, and omit --key.");
    }

    private static string? FindByPath(string target) => UrlDialects.All.FirstOrDefault(
        each => each.FixedPath.Length > 0 && target.StartsWith(each.FixedPath, StringComparison.Ordinal))?.Name;

    // Fills in what the settings do not contain: a tenant's settings are stored in the management service, and the base
    // URL may come from the server's command line.
    private static OwnerDialect AddPlaceholders(OwnerDialect mounted, UrlLocation location)
    {
        if (mounted is { Mount.Dialect: { HasSignatures: false } or QueryDialect, Rules.BaseUrl: "" })
        {
            // The placeholder must not confine the URL, because the real base URL is unknown.
            var settings = mounted.Mount.Settings with { Sources = ["https://*/", "http://*/"] };
            var mount = DialectMount.CreateAll([settings]).Single();
            mounted = new(mount, mounted.Rules with { BaseUrl = ExampleBaseUrl }, _ => true);
        }
        if (location.Tenant is null) return mounted;
        var presets = location.Target.Split('/').Select(option => option.Split(':'))
            .Where(option => option is ["pr" or "preset", _, ..]).SelectMany(option => option.Skip(1)).Distinct()
            .ToDictionary(name => name, name => mounted.Rules.Presets.GetValueOrDefault(name, ""));
        return new(mounted.Mount, mounted.Rules with { Presets = presets, OnlyPresets = false }, _ => true);
    }
}
