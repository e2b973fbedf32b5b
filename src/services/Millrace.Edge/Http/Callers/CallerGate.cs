using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Callers;

/// <summary>
/// Stands before every address that demands a scope: nothing of a request is read, counted or admitted before its
/// caller is known and may do this.
/// </summary>
internal sealed class CallerGate(ICallerSource source, TimeProvider time)
{
    /// <summary>Goes on with a request, or refuses it.</summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var required = context.GetEndpoint()?.Metadata.GetMetadata<RequiredScope>();
        return required is null ? next(context) : CheckAsync(context, required.Scope, next);
    }

    /// <summary>Why a known caller may not do something more than the address demands; null when it may.</summary>
    public static Problem? Check(HttpContext context, KeyScopes scope) =>
        Check(KnownCaller.Of(context).Caller, scope);

    private async Task CheckAsync(HttpContext context, KeyScopes scope, RequestDelegate next)
    {
        var began = time.GetTimestamp();
        var reading = await source.ReadAsync(context);
        if ((reading.Problem ?? Check(reading.Caller, scope)) is { } problem)
        {
            await ProblemWriter.WriteAsync(context, problem);
            return;
        }
        context.Features.Set(new KnownCaller(reading.Caller, time.GetElapsedTime(began)));
        await next(context);
    }

    private static Problem? Check(Caller caller, KeyScopes scope) => (caller.Scopes & scope) == scope
        ? null
        : Problem.Of(ProblemKinds.ScopeMissing, $"It needs a key with the scope {scope.Name()}.") with
        {
            Challenge = $"Bearer realm=\"millrace\", error=\"insufficient_scope\", scope=\"{scope.Name()}\"",
            Closes = true,
        };
}

/// <summary>Who sent a request, as <see cref="CallerGate"/> leaves it with the request.</summary>
/// <param name="Caller">Who.</param>
/// <param name="Took">How long it took to know.</param>
internal sealed record KnownCaller(Caller Caller, TimeSpan Took)
{
    /// <summary>Of a request that has passed the gate.</summary>
    /// <exception cref="InvalidOperationException">Its address demands no scope.</exception>
    public static KnownCaller Of(HttpContext context) => context.Features.Get<KnownCaller>()
        ?? throw new InvalidOperationException($"{context.Request.Path} is mapped without RequiredScope.");
}

/// <summary>What an address demands of its callers.</summary>
/// <param name="Scope">The scope, one.</param>
internal sealed record RequiredScope(KeyScopes Scope) : IAccessPolicy;

/// <summary>Says what addresses demand, where they are mapped.</summary>
internal static class RequiredScopes
{
    /// <summary>Only callers with the scope get to this address.</summary>
    public static TBuilder Requires<TBuilder>(this TBuilder route, KeyScopes scope)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new RequiredScope(scope));

    /// <summary>The scope's name in answers.</summary>
    public static string Name(this KeyScopes scope) => scope switch
    {
        KeyScopes.Convert => "convert",
        KeyScopes.Jobs => "jobs",
        KeyScopes.Usage => "usage",
        KeyScopes.Account => "account",
        _ => throw new ArgumentOutOfRangeException(nameof(scope), scope, "not one scope"),
    };
}
