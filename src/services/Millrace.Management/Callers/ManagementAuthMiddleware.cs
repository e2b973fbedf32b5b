using Microsoft.AspNetCore.Http;

namespace Millrace.Management.Callers;

/// <summary>
/// Middleware that enforces each endpoint's <see cref="AccessPolicy"/>. The caller is authenticated and authorized
/// before the request is read.
/// </summary>
internal sealed class ManagementAuthMiddleware(
    OperatorAuthenticator operators, TenantAuthenticator tenants, ClusterAuthenticator cluster,
    DatabaseErrorHandler trouble)
{
    /// <summary>
    /// Forwards or rejects a request. Requests to endpoints without a management policy pass through.
    /// </summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var access = context.GetEndpoint()?.Metadata.GetMetadata<AccessPolicy>();
        return access is null or { Of: CallerKind.Everybody }
            ? next(context)
            : trouble.GuardAsync(context, () => CheckAsync(context, access, next));
    }

    private async Task CheckAsync(HttpContext context, AccessPolicy access, RequestDelegate next)
    {
        var reading = access.Of switch
        {
            CallerKind.Operator => await operators.AuthenticateAsync(context, access.Role),
            CallerKind.Tenant => await tenants.AuthenticateAsync(context, access),
            _ => await cluster.AuthenticateAsync(context),
        };
        if (!reading.IsSuccess)
        {
            await ProblemWriter.WriteAsync(context, reading.Error);
            return;
        }
        context.Features.Set(reading.Value);
        await next(context);
    }
}
