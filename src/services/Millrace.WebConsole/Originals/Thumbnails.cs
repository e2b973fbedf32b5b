using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Originals;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Serves previews of originals with the session's API key, so they need no signing pair. The URL contains the version
/// of the original, so a browser requests each preview only once. Thread-safe.
/// </summary>
internal sealed class Thumbnails(ApiForwarder forwarder) : IDisposable
{
    private static readonly string[] BrowserFormats = ["jpeg", "png", "webp", "avif", "gif", "svg", "bmp", "ico"];

    // A page of thumbnails would otherwise exceed the plan's concurrency limit, or take it from the tenant's visitors.
    private readonly PartitionedRateLimiter<string> _limiter = PartitionedRateLimiter.Create<string, string>(
        tenant => RateLimitPartition.GetConcurrencyLimiter(tenant, _ => new() { PermitLimit = 2, QueueLimit = 200 }));

    /// <summary>Returns the relative URL of a preview. A key that may not convert gets the stored file.</summary>
    public static string GetUrl(ConsoleSession session, OriginalDto original, bool isLarge = false)
    {
        if (!session.HasScope("convert")) return $"_api/{OriginalPaths.GetApiPath(original.Path)}#{original.Sha256}";

        // The large preview is not cropped, so the focal point does not affect it.
        var (size, version) = isLarge ? ("large", original.Sha256) : ("small", original.GetVersion());
        return $"{SiteMap.ThumbnailsPath[1..]}/{version}?path={Uri.EscapeDataString(original.Path)}"
            + $"&size={size}&format={original.Format}";
    }

    /// <summary>Returns the relative URL of a trashed file's thumbnail, or null if the key may not convert.</summary>
    public static string? GetUrl(ConsoleSession session, TrashEntryDto entry) => session.HasScope("convert")
        ? $"{SiteMap.ThumbnailsPath[1..]}/{entry.Original.GetVersion()}?id={entry.Id}&size=small"
        : null;

    public async Task ServeAsync(HttpContext context)
    {
        var (query, tenant) = (context.Request.Query, ((Visitor)context.User).User?.Tenant?.Id ?? "");
        var (path, size) = (query["path"].ToString(), query["size"].ToString());
        var (name, value) = query.ContainsKey("id") ? ("id", query["id"].ToString()) : ("path", path);
        var target = $"v1/originals:preview?{name}={Uri.EscapeDataString(value)}&size={Uri.EscapeDataString(size)}";

        // The browser scales the stored file if the budget is used up.
        var stored = BrowserFormats.Contains(query["format"].ToString()) && OriginalPath.Check(path) is null
            ? "../_api/" + OriginalPaths.GetApiPath(path)
            : null;
        try
        {
            using var lease = await _limiter.AcquireAsync(tenant, 1, context.RequestAborted);
            if (!lease.IsAcquired) context.Response.StatusCode = StatusCodes.Status429TooManyRequests;
            else await forwarder.ForwardImmutableAsync(context, target, stored);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The user has left the page.
        }
    }

    public void Dispose() => _limiter.Dispose();
}
