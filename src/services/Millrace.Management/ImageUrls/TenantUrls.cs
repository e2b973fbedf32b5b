using Millrace.Core.Identity;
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

    /// <summary>Whether the server has a default watermark.</summary>
    public bool HasWatermark { get; init; }
}

/// <summary>Signs and explains one tenant's image URLs with the rules that an edge applies to them.</summary>
/// <param name="publicUrl">The default base URL, or null if none is known.</param>
/// <param name="isSite">Whether the server's own URLs also belong to the tenant.</param>
internal sealed class TenantUrls(
    TenantView tenant, TenantExtras extras, EdgeUrlSettings edge, string? publicUrl, bool isSite)
{
    private readonly UrlOwner _owner = CreateOwner(extras, edge);
    private readonly UrlOwner? _site = isSite && edge.Server is { } server ? CreateSite(extras, server) : null;

    /// <summary>
    /// Signs a URL. A URL that is built for the site has no prefix, unless only the form with the prefix would be
    /// served, as when the settings mount no imgproxy dialect.
    /// </summary>
    public SigningResult Sign(SignUrlRequest request)
    {
        if (_site is null) return SignForTenant(request);
        var location = UrlSigner.Locate(request, _site, publicUrl, out var error);
        if (location is not null && NamesTenant(location)) return SignForTenant(request);
        var result = location is null ? new SigningResult.Invalid(error!) : UrlSigner.Sign(location, _site);
        if (result is SigningResult.Done || request.Url is not null) return result;
        return SignForTenant(request) as SigningResult.Done ?? result;
    }

    public ExplainedUrl Explain(string url, TimeProvider time)
    {
        var location = UrlLocation.Split(url, _owner.PathPrefix, publicUrl);
        if (_site is not null && !NamesTenant(location))
            return UrlExplanation.Explain(location, _site, time, Describe("site", FindInactive()));
        if (IsServers(location)) return ExplainServerUrl(location, time);
        var mismatch = FindMismatch(location);
        var owner = mismatch is null ? _owner : _owner with { Model = UrlModel.Only };
        return UrlExplanation.Explain(location, owner, time, Describe("tenant", mismatch));
    }

    private SigningResult SignForTenant(SignUrlRequest request)
    {
        if (UrlSigner.Locate(request, _owner, publicUrl, out var error) is not { } location)
            return new SigningResult.Invalid(error!);
        if (location.Tenant is { } named && named != tenant.Id && !IsName(named))
            return new SigningResult.Invalid("The URL has another tenant's /t/ prefix. Remove or correct the prefix.");
        return UrlSigner.Sign(location with { Tenant = IsOnOwnHost(location) ? null : tenant.Id }, _owner);
    }

    private UrlPart Describe(string part, string? rejection) =>
        rejection is null ? new(part, tenant.Name) : new(part, "rejected: " + rejection, Rejected: true);

    private string? FindInactive() =>
        tenant.State == TenantState.Active ? null : $"the tenant is {TenantForm.FormatState(tenant.State)}";

    private bool NamesTenant(UrlLocation location) => location.Tenant is not null || IsOnOwnHost(location);

    // Only a signature that the server accepts distinguishes its URLs from those that lack the tenant's prefix.
    private bool IsServers(UrlLocation location) =>
        !NamesTenant(location) && edge.Server is { } server && UrlExplanation.IsAuthorized(location, server);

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
        if (FindInactive() is { } state) return state;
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
        var owner = UrlOwner.ForTenant(extras.ToAccountUrls(), edge.Rules, edge.SignatureSize);
        var dialects = owner.Dialects.Select(
            dialect => dialect with { AllowsSource = extras.AllowsSource });
        return owner with { Dialects = [.. dialects] };
    }

    private static UrlOwner CreateSite(TenantExtras extras, UrlOwner server)
    {
        var site = server.WithSite(extras.ToAccountUrls());
        var dialects = site.Dialects.Select(dialect => dialect with { AllowsSource = dialect.ServerAllowsSource });
        return site with { Dialects = [.. dialects] };
    }
}
