using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Cache;
using Millrace.Identity.Following;

namespace Millrace.Edge.Internal;

/// <summary>
/// Handles <c>DELETE /internal/v1/pictures?tenant=…</c>, which purges a tenant's images from this edge's cache,
/// optionally filtered by <c>source</c> or <c>tag</c>. Purges that must reach every edge go through management instead.
/// </summary>
internal sealed partial class PurgeEndpoint(
    ILogger<PurgeEndpoint> log, IOptions<ImageServingOptions> options, ImageCache? cache = null,
    IdentityCache? identities = null)
{
    /// <summary>The accepted query parameters.</summary>
    public static readonly string[] Names = ["tenant", "source", "tag"];

    private const int OperatorLengthMax = 64;

    /// <summary>
    /// Returns 200 with the number of purged images, or 503 if the disk cache is temporarily unable to delete them.
    /// </summary>
    public async Task HandleAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var (tenant, source, tag) = (Text("tenant"), Text("source"), Text("tag"));
        var name = context.Request.Headers[OperatorEndpoints.Operator].ToString();
        if (tenant is null)
        {
            await RejectAsync(context, StatusCodes.Status400BadRequest, "The tenant parameter is required.");
            return;
        }
        if (name.Length is 0 or > OperatorLengthMax)
        {
            await RejectAsync(context, StatusCodes.Status400BadRequest,
                $"The {OperatorEndpoints.Operator} header must contain the operator's name (1 to 64 characters).");
            return;
        }
        var purged = cache is null ? 0 : await cache.PurgeAsync(tenant, source, tag);
        LogPurged(tenant, source?.Split('?')[0], tag, name, purged);
        await (purged is { } count
            ? context.Response.WriteAsJsonAsync(
                new PurgeResponse(count, count == 0 && IsUnknown(tenant)), OperatorJson.Default.PurgeResponse,
                cancellationToken: context.RequestAborted)
            : RejectAsync(context, StatusCodes.Status503ServiceUnavailable,
                "The disk cache cannot delete images at the moment. Retry shortly."));

        string? Text(string wanted) => query[wanted].ToString() is { Length: > 0 } text ? text : null;
    }

    // In open mode, every valid name is a tenant.
    private bool IsUnknown(string tenant) => tenant != options.Value.Tenant
        && (!IdentityNames.IsValid(tenant) || identities?.UsableTable?.FindTenant(tenant).Standing == KeyStatus.Absent);

    private static Task RejectAsync(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    [LoggerMessage(3106, LogLevel.Information,
        "{Operator} purged {Purged} cached images of tenant {Tenant} (source {Source}, tag {Tag}).")]
    private partial void LogPurged(string tenant, string? source, string? tag, string @operator, int? purged);
}
