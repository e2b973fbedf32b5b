using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Management.Operators;

namespace Millrace.Management.Callers;

/// <summary>
/// The authenticated caller, which <see cref="ManagementAuthMiddleware"/> stores as a request feature. A caller
/// with the cluster secret is neither an operator, a key nor a region.
/// </summary>
internal sealed record ManagementCaller
{
    /// <summary>The operator, or null for other callers.</summary>
    public Operator? Operator { get; init; }

    /// <summary>The tenant's API key, or null for other callers.</summary>
    public KeyEntry? Key { get; init; }

    /// <summary>The region whose feed credential was presented, or null for other callers.</summary>
    public string? Region { get; init; }

    /// <summary>The caller's name in the audit log.</summary>
    public string Actor => Operator?.Actor ?? (Key is null ? "region:" + Region : "key:" + Key.Id);

    /// <summary>Returns the caller of an authenticated request.</summary>
    /// <exception cref="InvalidOperationException">The endpoint allows anonymous access.</exception>
    public static ManagementCaller From(HttpContext context) => context.Features.Get<ManagementCaller>()
        ?? throw new InvalidOperationException($"The request to {context.Request.Path} has no authenticated caller.");
}
