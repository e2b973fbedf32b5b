using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Regions;

namespace Millrace.Edge.Http.Callers;

/// <summary>
/// Middleware that authenticates and authorizes requests to endpoints that require a scope. It runs before the request
/// body is read and before metering and admission.
/// </summary>
internal sealed class CallerGate(ICallerSource source, IRegionDirectory regions, TimeProvider time)
{
    /// <summary>Passes an authorized request to the next middleware, and rejects any other request.</summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var required = context.GetEndpoint()?.Metadata.GetMetadata<RequiredScope>();
        return required is null ? next(context) : CheckAsync(context, required, next);
    }

    /// <summary>
    /// Checks that an authenticated caller has an additional scope. Returns an error if the scope is missing.
    /// </summary>
    public static Problem? Check(HttpContext context, KeyScopes scope) =>
        Check(AuthenticatedCaller.From(context).Caller, scope);

    private async Task CheckAsync(HttpContext context, RequiredScope required, RequestDelegate next)
    {
        var began = time.GetTimestamp();
        var reading = await source.ReadAsync(context);
        var problem = reading.Error ?? CheckResidency(reading.Value, required) ?? Check(reading.Value, required);
        if (problem is not null)
        {
            await ProblemWriter.WriteAsync(context, problem);
            return;
        }
        context.Features.Set(new AuthenticatedCaller(reading.Value, time.GetElapsedTime(began)));
        await next(context);
    }

    private Problem? CheckResidency(Caller caller, RequiredScope required)
    {
        if (required.AllowsExcludedRegion) return null;
        return regions.CheckResidency(caller) is { } problem ? problem with { ClosesConnection = true } : null;
    }

    private static Problem? Check(Caller caller, RequiredScope required) =>
        required.AllowsExportKey && caller.Scopes == KeyScopes.Export ? null : Check(caller, required.Scope);

    private static Problem? Check(Caller caller, KeyScopes scopes)
    {
        if ((caller.Scopes.Expand() & scopes) != 0) return null;
        var names = ((scopes & KeyScopes.Originals) == 0 ? scopes : scopes | KeyScopes.Jobs).GetNames();
        var detail = $"This request requires an API key with the {string.Join(" or ", names)} scope.";
        return Problem.Create(ProblemKinds.ScopeMissing, detail) with
        {
            Challenge = $"Bearer realm=\"millrace\", error=\"insufficient_scope\", scope=\"{names[0]}\"",
            ClosesConnection = true,
        };
    }
}

/// <summary>The authenticated caller, which <see cref="CallerGate"/> stores as a request feature.</summary>
/// <param name="Took">The time that authentication took.</param>
internal sealed record AuthenticatedCaller(Caller Caller, TimeSpan Took)
{
    /// <summary>Returns the authenticated caller of a request.</summary>
    /// <exception cref="InvalidOperationException">The endpoint does not require a scope.</exception>
    public static AuthenticatedCaller From(HttpContext context) => context.Features.Get<AuthenticatedCaller>()
        ?? throw new InvalidOperationException($"{context.Request.Path} is mapped without RequiredScope.");
}

/// <summary>Endpoint metadata that specifies the scopes of which callers must have one.</summary>
internal sealed record RequiredScope(KeyScopes Scope, bool AllowsExcludedRegion = false, bool AllowsExportKey = false)
    : IAccessPolicy;

/// <summary>Extension methods for declaring the scope that an endpoint requires.</summary>
internal static class RequiredScopes
{
    /// <summary>Restricts the endpoint to callers that have one of the given scopes.</summary>
    public static TBuilder Requires<TBuilder>(this TBuilder route, KeyScopes scope)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new RequiredScope(scope));

    /// <summary>
    /// Like <see cref="Requires"/>, but also in a region that the tenant has excluded, so that it can export and erase
    /// what it has stored there before.
    /// </summary>
    public static TBuilder RequiresInAnyRegion<TBuilder>(this TBuilder route, KeyScopes scope)
        where TBuilder : IEndpointConventionBuilder =>
        route.WithMetadata(new RequiredScope(scope, AllowsExcludedRegion: true));

    /// <summary>Like <see cref="RequiresInAnyRegion"/>, but an export key is accepted too.</summary>
    public static TBuilder RequiresOrExportKey<TBuilder>(this TBuilder route, KeyScopes scope)
        where TBuilder : IEndpointConventionBuilder =>
        route.WithMetadata(new RequiredScope(scope, AllowsExcludedRegion: true, AllowsExportKey: true));
}
