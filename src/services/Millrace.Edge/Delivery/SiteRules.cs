using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>The server's signing policy and dialects, with the signing pairs and presets of its site.</summary>
internal sealed record SiteRules(SigningPolicy Signing, IReadOnlyList<MountedDialect> Dialects)
{
    // An unsigned URL must be allowed by the settings, and also by the tenant if it names an original. Neither side can
    // therefore open the other's images. The tenant's sources are not added, because they would gain the credentials in
    // Pictures:Sources:Origins.
    public static SiteRules Create(SigningPolicy signing, ServerDialects server, TenantExtras site) => new(
        signing with
        {
            Pairs = [.. signing.Pairs, .. site.SigningPairs],
            IsProtected = site.Pictures?.AllowsUnsigned == true ? null : OriginalPath.IsSource,
        },
        [.. server.All.Select(dialect => dialect with { Rules = dialect.Rules.AddPresets(site.Presets) })]);
}
