using Millrace.Core.Plans;

namespace Millrace.Core.Identity;

/// <summary>The authenticated sender of a request.</summary>
/// <param name="Tenant">The tenant ID.</param>
/// <param name="Key">The API key ID, or null if no key was used (<c>--open</c>).</param>
/// <param name="Scopes">The scopes granted to the key.</param>
/// <param name="Limits">
/// The tenant's limits. Null if authentication is disabled, in which case only the service-wide limits apply.
/// </param>
/// <param name="Extras">The tenant's optional settings, or null if there are none.</param>
public readonly record struct Caller(
    string Tenant, string? Key, KeyScopes Scopes, TenantLimits? Limits, TenantExtras? Extras);
