using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Edge.Delivery.Cache;

namespace Millrace.Edge.Internal;

/// <summary>
/// <c>DELETE /internal/v1/pictures?tenant=…</c>, with <c>source=…</c> or <c>tag=…</c> for fewer: deletes pictures
/// that this edge keeps. Others of its region keep their own, and are asked for themselves.
/// </summary>
internal sealed partial class PurgeEndpoint(ILogger<PurgeEndpoint> log, PictureCache? cache = null)
{
    /// <summary>What of the query is read.</summary>
    public static readonly string[] Names = ["tenant", "source", "tag"];

    private const int OperatorLengthMax = 64;

    /// <summary>Answers 200 with their number; 503 where the disk does not let them go now.</summary>
    public async Task HandleAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var (tenant, source, tag) = (Text("tenant"), Text("source"), Text("tag"));
        var name = context.Request.Headers[OperatorEndpoints.Operator].ToString();
        if (tenant is null)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "tenant must say whose pictures are purged.");
            return;
        }
        if (name.Length is 0 or > OperatorLengthMax)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest,
                $"The header {OperatorEndpoints.Operator} must say who purges them, in 1 to 64 characters.");
            return;
        }
        var purged = cache is null ? 0 : await cache.PurgeAsync(tenant, source, tag);
        LogPurged(tenant, source?.Split('?')[0], tag, name, purged);
        await (purged is { } count
            ? context.Response.WriteAsJsonAsync(
                new PurgeAnswer(count), OperatorAnswers.Default.PurgeAnswer, cancellationToken: context.RequestAborted)
            : RefuseAsync(context, StatusCodes.Status503ServiceUnavailable,
                "The disk with the pictures does not let them be deleted now; ask again in a moment."));

        string? Text(string wanted) => query[wanted].ToString() is { Length: > 0 } text ? text : null;
    }

    private static Task RefuseAsync(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    [LoggerMessage(3106, LogLevel.Information,
        "Kept pictures of {Tenant}, source {Source}, tag {Tag}, were purged by {Operator}: {Purged}")]
    private partial void LogPurged(string tenant, string? source, string? tag, string @operator, int? purged);
}
