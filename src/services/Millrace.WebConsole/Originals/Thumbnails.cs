using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Serves previews of originals with the session's API key, so they need no signing pair. The URL contains the hash of
/// the original, so a browser requests each preview only once. Thread-safe.
/// </summary>
internal sealed class Thumbnails(ApiForwarder forwarder) : IDisposable
{
    private const string Small = "width=400&height=300&fit=cover";
    private const string Large = "width=1600&height=1200";

    // A page of thumbnails would otherwise exceed the plan's concurrency limit, or take it from the tenant's visitors.
    private readonly PartitionedRateLimiter<string> _limiter = PartitionedRateLimiter.Create<string, string>(
        tenant => RateLimitPartition.GetConcurrencyLimiter(tenant, _ => new() { PermitLimit = 2, QueueLimit = 200 }));

    /// <summary>Returns the relative URL of a preview. A key that may not convert gets the stored file.</summary>
    public static string GetUrl(ConsoleSession session, OriginalDto original, bool isLarge = false) =>
        session.HasScope("convert")
            ? $"{SiteMap.ThumbnailsPath[1..]}/{original.Sha256}?path={Uri.EscapeDataString(original.Path)}"
                + (isLarge ? "&large" : "")
            : $"_api/{OriginalPaths.GetApiPath(original.Path)}#{original.Sha256}";

    public async Task ServeAsync(HttpContext context)
    {
        var (query, tenant) = (context.Request.Query, ((Visitor)context.User).User?.Tenant?.Id ?? "");
        var source = Uri.EscapeDataString(OriginalPaths.GetSource(query["path"].ToString()));
        var size = query.ContainsKey("large") ? Large : Small;
        var target = $"v1/sources:convert?source={source}&{size}&format=webp&frames=1";
        try
        {
            using var lease = await _limiter.AcquireAsync(tenant, 1, context.RequestAborted);
            if (!lease.IsAcquired) context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            else await forwarder.ForwardImmutableAsync(context, target);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The user has left the page.
        }
    }

    public void Dispose() => _limiter.Dispose();
}
