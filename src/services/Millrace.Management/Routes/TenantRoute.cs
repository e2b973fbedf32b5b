using Millrace.Management.Callers;
using Millrace.Management.Operators;

namespace Millrace.Management.Routes;

/// <summary>
/// The base route of a tenant's resources: <c>/admin/v1/tenants/{tenant}</c> for operators, or <c>/v1/account</c> for
/// the tenant itself.
/// </summary>
/// <param name="Read">The access policy for reads.</param>
/// <param name="Write">The access policy for writes.</param>
/// <param name="Whose">The word inserted into operation IDs: <c>Tenant</c> or <c>Own</c>.</param>
internal sealed record TenantRoute(string Prefix, AccessPolicy Read, AccessPolicy Write, string Whose)
{
    public static TenantRoute Admin { get; } = new(
        "/admin/v1/tenants/{tenant}", AccessPolicy.Operator(OperatorRole.Viewer),
        AccessPolicy.Operator(OperatorRole.Operator), "Tenant");

    /// <summary>The base route for tenant self-service.</summary>
    public static TenantRoute Account { get; } = new("/v1/account", AccessPolicy.Tenant, AccessPolicy.Tenant, "Own");

    /// <summary>Builds an OpenAPI operation ID.</summary>
    public string GetOperationId(string verb, string what) => verb + Whose + what;

    /// <summary>Builds the path of a tenant's resource.</summary>
    public string GetPath(string tenant, string rest) =>
        Prefix.Replace("{tenant}", tenant, StringComparison.Ordinal) + rest;
}
