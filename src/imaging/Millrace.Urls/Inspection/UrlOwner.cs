using Millrace.Imaging.Dialects;
using Millrace.Imaging.Signing;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Inspection;

/// <summary>The settings with which the server or one tenant serves image URLs.</summary>
/// <param name="PathPrefix">The server's path prefix.</param>
/// <param name="Signing">The accepted signatures. The first pair signs new URLs.</param>
/// <param name="Dialects">The dialects in the order in which requests are matched.</param>
public sealed record UrlOwner(string PathPrefix, SigningPolicy Signing, IReadOnlyList<OwnerDialect> Dialects)
{
    /// <summary>
    /// Whether the server can have keys that <see cref="Signing"/> lacks. If so, a URL is not reported as rejected
    /// just because it has no signature or because there is no key.
    /// </summary>
    public bool MayLackKeys { get; init; }

    /// <summary>The model that errors refer to.</summary>
    public UrlModel Model { get; init; }

    /// <summary>Whether the server has no API keys. Otherwise, unsigned URLs reach only the named originals.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Returns the owner of the URLs that name a tenant by their prefix or host name.</summary>
    /// <param name="server">The rules of the server's own URLs.</param>
    public static UrlOwner ForTenant(AccountUrls account, ImageUrlRules server, int signatureSize)
    {
        var rules = server.GetInheritedRules() with { Presets = account.Presets };
        var signing = new SigningPolicy(account.NewestPairsFirst, signatureSize)
        {
            AllowsUnsigned = account.AllowsUnsigned,
        };
        var dialects = DialectMount.CreateAll(account.Dialects)
            .Select(mount => new OwnerDialect(mount, mount.Apply(rules), _ => true));
        return new(server.PathPrefix, signing, [.. dialects]) { Model = UrlModel.Tenant };
    }

    /// <summary>
    /// Returns this server with the pairs, presets and originals of its site. The site's sources are not added, because
    /// they would gain the credentials of the server's origins.
    /// </summary>
    public UrlOwner WithSite(AccountUrls account) => this with
    {
        Signing = Signing with { Pairs = [.. account.NewestPairsFirst, .. Signing.Pairs] },
        Dialects = [.. Dialects.Select(each => each with { Rules = each.Rules.AddPresets(account.Presets) })],
        Model = UrlModel.Site,
    };

    /// <summary>Returns what the URLs of one of <see cref="Dialects"/> may do.</summary>
    public MountPolicy CreatePolicy(OwnerDialect dialect) =>
        new(dialect.Mount, dialect.Rules, dialect.Mount.Apply(Signing), IsOpen);

    /// <summary>Selects the dialect of a URL as the server would. Returns null if no dialect matches.</summary>
    internal UrlContext? Find(UrlLocation location) =>
        Dialects.FirstOrDefault(each => each.Mount.Matches(location.Host, location.Target)) is { } found
            ? new(location with { Target = location.Target[found.Mount.PathPrefix.Length..] }, this, found)
            : null;

    /// <summary>Returns the error message for a URL that matches no dialect.</summary>
    public string DescribeMismatch() => "The URL does not match the host name and path of any dialect. Expected: "
        + string.Join(", ", Dialects.Select(each => Describe(each.Mount))) + ".";

    private static string Describe(DialectMount mount) => $"{mount.Settings}{mount.Dialect.FixedPath.TrimStart('/')}";
}

/// <summary>The settings of a tenant's account that affect image URLs.</summary>
/// <param name="Pairs">The signing pairs, of which the newest is the last.</param>
public sealed record AccountUrls(
    IReadOnlyList<UrlSigningPair> Pairs, IReadOnlyDictionary<string, string> Presets,
    IReadOnlyList<DialectSettings> Dialects, bool AllowsUnsigned)
{
    internal IReadOnlyList<UrlSigningPair> NewestPairsFirst => [.. Pairs.Reverse()];
}

/// <summary>One dialect of a <see cref="UrlOwner"/>.</summary>
/// <param name="Rules">The owner's rules with the mount's settings applied.</param>
/// <param name="AllowsSource">Returns whether the owner may use a source. The mount can restrict it further.</param>
public sealed record OwnerDialect(DialectMount Mount, ImageUrlRules Rules, Func<string, bool> AllowsSource)
{
    /// <summary>Returns whether the server's own list allows a source. Signing ignores this list.</summary>
    public Func<string, bool> ServerAllowsSource { get; init; } = _ => true;
}
