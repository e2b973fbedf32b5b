using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Imaging.Dialects;
using Millrace.Management.Tenants;
using Millrace.Urls;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Management.ImageUrls;

/// <summary>The edges' settings that affect the URLs of tenants.</summary>
/// <param name="Rules">The rules of the server's own URLs.</param>
/// <param name="SignatureSize">The length to which signatures are truncated, in bytes.</param>
public sealed record EdgeUrlSettings(ImageUrlRules Rules, int SignatureSize)
{
    public static EdgeUrlSettings Default { get; } = new(ImageUrlRules.Default, UrlSignature.BytesMax);

    /// <summary>The keys and dialects of the server's own URLs, or null if they are unknown.</summary>
    public UrlOwner? Server { get; init; }
}

/// <summary>Signs and explains one tenant's image URLs with the rules that an edge applies to them.</summary>
/// <param name="publicUrl">The default base URL, or null if none is known.</param>
internal sealed class TenantUrls(TenantView tenant, TenantExtras extras, EdgeUrlSettings edge, string? publicUrl)
{
    private readonly UrlOwner _owner = CreateOwner(extras, edge);

    public SigningResult Sign(SignUrlRequest request)
    {
        if (UrlSigner.Locate(request, _owner, publicUrl, out var error) is not { } location)
            return new SigningResult.Invalid(error!);
        if (location.Tenant is { } named && named != tenant.Id && !IsName(named))
            return new SigningResult.Invalid("The URL has another tenant's /t/ prefix. Remove or correct the prefix.");
        return UrlSigner.Sign(location with { Tenant = IsOnOwnHost(location) ? null : tenant.Id }, _owner);
    }

    public ExplainedUrl Explain(string url, TimeProvider time)
    {
        var location = UrlLocation.Split(url, _owner.PathPrefix, publicUrl);
        if (IsServers(location)) return ExplainServerUrl(location, time);
        var owner = FindMismatch(location) is { } reason
            ? new UrlPart("tenant", "rejected: " + reason, Rejected: true)
            : new UrlPart("tenant", tenant.Name);
        return UrlExplanation.Explain(location, _owner, time, owner);
    }

    // Only a signature that the server accepts distinguishes its URLs from those that lack the tenant's prefix.
    private bool IsServers(UrlLocation location) => location.Tenant is null && !IsOnOwnHost(location)
        && edge.Server is { } server && UrlExplanation.IsAuthorized(location, server);

    // The server's base URL, replacements and encrypted sources are not the tenant's to see.
    private ExplainedUrl ExplainServerUrl(UrlLocation location, TimeProvider time)
    {
        var explained = UrlExplanation.Explain(
            location, edge.Server!, time,
            new UrlPart("tenant", "none; the URL uses the server's own keys and sources"));
        if (Uri.UnescapeDataString(location.Target).Contains(explained.Source ?? "", StringComparison.Ordinal))
            return explained;
        var parts = explained.Parts.Select(part => part.Part == "source" ? part with { Meaning = "not shown" } : part);
        return explained with { Source = null, Parts = [.. parts] };
    }

    // Returns the reason that an edge would not serve the URL as this tenant's, or null.
    private string? FindMismatch(UrlLocation location)
    {
        if (tenant.State != TenantState.Active) return $"the tenant is {TenantForm.FormatState(tenant.State)}";
        if (IsOnOwnHost(location))
            return location.Tenant is null ? null : "a URL on the tenant's own host name must not have a /t/ prefix";
        if (location.Tenant is not { } named)
        {
            return location.Origin.Length == 0 && extras.Hosts.Count > 0
                ? null
                : $"the URL has neither one of the tenant's host names nor the prefix /t/{tenant.Id}/";
        }
        if (named == tenant.Id) return null;
        return IsName(named)
            ? $"the prefix must contain the tenant's ID instead of its name: /t/{tenant.Id}/"
            : $"the URL belongs to another tenant; this tenant's prefix is /t/{tenant.Id}/";
    }

    private bool IsName(string segment) => Uri.UnescapeDataString(segment) == tenant.Name;

    private bool IsOnOwnHost(UrlLocation location) => extras.Hosts.Contains(location.Host);

    private static UrlOwner CreateOwner(TenantExtras extras, EdgeUrlSettings edge)
    {
        var rules = edge.Rules.GetInheritedRules() with { Presets = extras.Presets };
        // The newest pair is stored last, and the first pair of a policy signs.
        var signing = new SigningPolicy([.. extras.SigningPairs.Reverse()], edge.SignatureSize)
        {
            AllowsUnsigned = extras.Pictures?.AllowsUnsigned ?? false,
        };
        var dialects = DialectMount.CreateAll(extras.Dialects ?? []).Select(mount => new OwnerDialect(
            mount, mount.Apply(rules), source => AllowsSource(extras, source) && IsInside(mount, signing, source)));
        return new(edge.Rules.PathPrefix, signing, [.. dialects]);
    }

    private static bool IsInside(DialectMount mount, SigningPolicy signing, string source) =>
        MountBoundary.ForTenant(mount)?.AllowsSource(source) ?? !MountBoundary.LeavesBaseUrl(mount, signing, source);

    private static bool AllowsSource(TenantExtras extras, string source) =>
        OriginalPath.FromSource(source) is not null
        || SourceDirectories.Find(extras.Originals, source) is not null
        || (Uri.TryCreate(WebUrl.Escape(source), UriKind.Absolute, out var url)
            && extras.Sources.Any(allowed => allowed.Matches(url)));
}
