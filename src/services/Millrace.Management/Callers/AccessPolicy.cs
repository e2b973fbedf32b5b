using Millrace.Management.Operators;

namespace Millrace.Management.Callers;

/// <summary>Specifies who may call an endpoint. Requests to an endpoint without a policy are rejected.</summary>
/// <param name="Of">The required kind of caller.</param>
/// <param name="Role">The minimum role, if the caller must be an operator.</param>
internal sealed record AccessPolicy(CallerKind Of, OperatorRole Role = default) : IAccessPolicy
{
    /// <summary>Whether a tenant's API key is accepted without the <c>account</c> scope.</summary>
    public bool AcceptsAnyScope { get; private init; }

    /// <summary>Allows anonymous access. Used for health checks and API documentation.</summary>
    public static AccessPolicy Everybody { get; } = new(CallerKind.Everybody);

    /// <summary>Requires a tenant API key with the <c>account</c> scope.</summary>
    public static AccessPolicy Tenant { get; } = new(CallerKind.Tenant);

    /// <summary>Requires a tenant API key with any scope. An export key is rejected.</summary>
    public static AccessPolicy AnyKey { get; } = new(CallerKind.Tenant) { AcceptsAnyScope = true };

    /// <summary>Requires a feed credential or the cluster secret, which edges and webhook senders use.</summary>
    public static AccessPolicy Cluster { get; } = new(CallerKind.Cluster);

    /// <summary>Requires an operator with at least the given role.</summary>
    public static AccessPolicy Operator(OperatorRole role) => new(CallerKind.Operator, role);
}

internal enum CallerKind
{
    Everybody = 0,
    Operator = 1,
    Tenant = 2,
    Cluster = 3,
}
