using Millrace.Imaging.Dialects;
using Millrace.Urls.Mounting;

namespace Millrace.Urls.Inspection;

/// <summary>
/// Converts the settings of release 0.7. There, a tenant's switch for unsigned URLs opened all originals on every mount
/// that named no sources, unless a mount published a directory of them.
/// </summary>
public static class OpenOriginals
{
    // A list restricts its mount, so it also needs every other kind of source. The tenant's own lists still apply.
    private static readonly string[] AllSources =
        [MountBoundary.AllOriginals, "https://*", "http://*", "local:///", "s3://*", "gs://*", "abs://*"];

    /// <summary>Returns whether release 0.7 opens originals that the account's mounts do not name.</summary>
    /// <param name="site">The server if the tenant is its site, or null.</param>
    public static bool AreImplied(AccountUrls account, UrlOwner? site)
    {
        if (!account.AllowsUnsigned || !GetDialects(account).Any(NamesNoSource)) return false;
        var tenant = UrlOwner.ForTenant(account, ImageUrlRules.Default, Signing.UrlSignature.BytesMax);
        return !PublishesDirectory(tenant) && (site is null || !PublishesDirectory(site));
    }

    /// <summary>Returns the account's dialects, with all originals named in those that name no source.</summary>
    public static IReadOnlyList<DialectSettings> Name(AccountUrls account) =>
        [.. GetDialects(account).Select(each => NamesNoSource(each) ? each with { Sources = AllSources } : each)];

    /// <summary>
    /// Finds a mount of the server that gives all originals to unsigned URLs. Release 0.7 kept such a mount closed
    /// while the site's switch was off.
    /// </summary>
    public static DialectSettings? FindMountForAll(UrlOwner server) => server.Dialects
        .Where(each => AcceptsUnsigned(server, each) || AcceptsOtherProof(server, each))
        .FirstOrDefault(each => GetOriginals(each).Any(prefix => !IsDirectory(prefix)))?.Mount.Settings;

    private static IReadOnlyList<DialectSettings> GetDialects(AccountUrls account) =>
        account.Dialects.Count == 0 ? [DialectMount.Default.Settings] : account.Dialects;

    private static bool NamesNoSource(DialectSettings dialect) => dialect is { Sources: [], BaseUrl: null or "" };

    private static bool PublishesDirectory(UrlOwner owner) =>
        owner.Dialects.Any(each => AcceptsUnsigned(owner, each) && GetOriginals(each).Any(IsDirectory));

    private static bool AcceptsUnsigned(UrlOwner owner, OwnerDialect dialect) =>
        dialect.Mount.Apply(owner.Signing).AllowsUnsigned || !dialect.Mount.Dialect.HasSignatures;

    private static bool AcceptsOtherProof(UrlOwner owner, OwnerDialect dialect) =>
        dialect.Mount.Settings.AllowUnsignedFiles
        || (owner.Signing.Trusted.Count > 0 && dialect.Mount.Dialect == UrlDialects.Default);

    private static IEnumerable<string> GetOriginals(OwnerDialect dialect) =>
        MountBoundary.GetPrefixes(dialect.Mount, dialect.Rules.BaseUrl).Where(MountBoundary.IsOriginal);

    private static bool IsDirectory(string prefix) =>
        prefix.StartsWith(MountBoundary.AllOriginals, StringComparison.Ordinal)
        && prefix[MountBoundary.AllOriginals.Length..].Trim('*', '/').Length > 0;
}
