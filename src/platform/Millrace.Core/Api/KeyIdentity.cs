using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>The identity of an API key in a response.</summary>
public sealed record KeyIdentity(
    [property: Description("Tenant ID.")] string Tenant,
    [property: Description("The tenant's display name.")] string Name,
    [property: Description("ID of the API key.")] string Key,
    [property: Description("Scopes of the API key.")] IReadOnlyList<string> Scopes,
    [property: Description("The active regions that may serve the tenant.")] IReadOnlyList<RegionUrl> Regions,
    [property: Description("Host names that serve the tenant's image URLs.")] IReadOnlyList<string> Hosts)
{
    [Description("True if the tenant is the server's site, whose image URLs need no /t/ prefix. Otherwise omitted.")]
    public bool? Site { get; init; }

    [Description(RegionUrl.DefaultDescription)]
    public string? PublicUrl { get; init; }
}

/// <summary>The identity of an operator in a response.</summary>
public sealed record OperatorIdentity(
    [property: Description("The operator's name in the audit log: token:NAME or oidc:SUBJECT.")] string Name,
    [property: Description("Role: viewer, operator or owner.")] string Role,
    [property: Description("The active regions.")] IReadOnlyList<RegionUrl> Regions)
{
    [Description("The user's name at the OIDC issuer. Omitted if the token has none.")]
    public string? DisplayName { get; init; }

    [Description(RegionUrl.DefaultDescription)]
    public string? PublicUrl { get; init; }
}

/// <summary>A region and its public URL in a response.</summary>
public sealed record RegionUrl(
    [property: Description("Region name.")] string Name,
    [property: Description("URL of the region's edges, without a trailing slash.")] string PublicUrl)
{
    public const string DefaultDescription =
        "Base URL for images, conversions and jobs: that of the single server or of the first region. Omitted if none "
        + "is known.";
}
