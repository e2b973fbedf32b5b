using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Management.Operators;

namespace Millrace.Management.Callers;

/// <summary>The authenticated caller, which <see cref="CallerGate"/> stores as a request feature.</summary>
internal sealed record KnownCaller
{
    /// <summary>The operator, or null if the caller is a tenant.</summary>
    public Operator? Operator { get; init; }

    /// <summary>The tenant's API key, or null if the caller is an operator.</summary>
    public KeyEntry? Key { get; init; }

    /// <summary>The caller's name in the audit log.</summary>
    public string Actor => Operator?.Name ?? "key:" + Key!.Id;

    /// <summary>Returns the caller of an authenticated request.</summary>
    /// <exception cref="InvalidOperationException">The endpoint allows anonymous access.</exception>
    public static KnownCaller Of(HttpContext context) => context.Features.Get<KnownCaller>()
        ?? throw new InvalidOperationException($"The request to {context.Request.Path} has no authenticated caller.");
}

/// <summary>The result of authenticating a request.</summary>
/// <param name="Caller">The caller. Null on failure and for requests that use the cluster secret.</param>
/// <param name="Problem">The error to return, or null on success.</param>
internal readonly record struct CallerReading(KnownCaller? Caller, Problem? Problem)
{
    public static CallerReading Of(Problem problem) => new(null, problem);
}
