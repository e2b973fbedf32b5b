using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Callers;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.Requests;

/// <summary>
/// Maps the operations that use the object store, behind <see cref="ApiErrorHandler"/>. Each needs an access policy.
/// </summary>
/// <param name="kind">The metric tag of the operations.</param>
internal sealed class ApiRoutes(IEndpointRouteBuilder routes, ApiCall kind)
{
    private readonly ApiErrorHandler _errors = routes.ServiceProvider.GetRequiredService<ApiErrorHandler>();
    private readonly JsonBody _body = routes.ServiceProvider.GetRequiredService<JsonBody>();

    /// <param name="methods">The documented method, and optionally HEAD after a space.</param>
    public IEndpointConventionBuilder Map(string methods, string pattern, Operation operation, ApiHandler handle) =>
        routes.Map(methods, pattern, operation, _errors.Wrap(kind, handle));

    /// <summary>Maps an operation with a JSON body, whose schema is <typeparamref name="TBody"/>.</summary>
    /// <param name="alsoRequires">A scope that the caller needs in addition to that of the access policy.</param>
    public IEndpointConventionBuilder Post<TBody>(
        string pattern, Operation operation, ApiHandler<TBody> handle, KeyScopes? alsoRequires = null)
        where TBody : ActionRequest
    {
        var handleBody = _body.Bind(ActionRequest.Parse<TBody>, handle);
        return Map(HttpMethods.Post, pattern, operation with { Body = RecordSchemas.Request<TBody> }, async call =>
        {
            if (alsoRequires is { } scope && CallerGate.Check(call.Context, scope) is { } forbidden) return forbidden;
            return await handleBody(call);
        });
    }
}

/// <summary>Adds the edge's caller to an authenticated request.</summary>
internal static class EdgeRequests
{
    extension(ApiRequest call)
    {
        public Caller Caller => AuthenticatedCaller.From(call.Context).Caller;

        public string Tenant => call.Caller.Tenant;
    }
}
