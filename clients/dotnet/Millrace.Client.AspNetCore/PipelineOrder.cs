using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.ResponseCaching;
using Microsoft.Extensions.Logging;

namespace Millrace.Client.AspNetCore;

/// <summary>
/// Reports middleware that should follow <c>UseMillrace</c> but precedes it. ASP.NET Core does not reveal the order of
/// a pipeline, so this class observes what happens to image requests. Each kind of mistake is logged once.
/// </summary>
internal sealed partial class PipelineOrder(Func<HttpRequest, bool> isImageRequest, ILogger<PipelineOrder> log)
    : IObserver<KeyValuePair<string, object?>>
{
    private const string RequestEvents = "Microsoft.AspNetCore.Hosting.HttpRequestIn";
    private const string RequestFinished = RequestEvents + ".Stop";

    // The key is shared, because a site can call UseMillrace in several branches.
    private static readonly object ReachedKey = new();

    private bool _hasReportedCache;
    private bool _hasReportedBypass;

    /// <summary>Observes the end of all requests, including those that never reach the middleware.</summary>
    public IDisposable Watch(DiagnosticListener host) =>
        host.Subscribe(this, name => name.StartsWith(RequestEvents, StringComparison.Ordinal));

    /// <summary>Records that a request has reached the middleware, and protects it from earlier caches.</summary>
    public void Enter(HttpContext context)
    {
        context.Items[ReachedKey] = true;
        // By default, this cache ignores Vary and Cache-Control.
        if (context.Features.Get<IOutputCacheFeature>() is { } output)
        {
            output.Context.AllowCacheStorage = false;
            ReportCache("UseOutputCache");
        }
        // By default, this cache ignores the query.
        if (context.Features.Get<IResponseCachingFeature>() is { } responses)
        {
            responses.VaryByQueryKeys = ["*"];
            ReportCache("UseResponseCaching");
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is not { Key: RequestFinished, Value: HttpContext context } || !WasBypassed(context)) return;
        if (!Interlocked.Exchange(ref _hasReportedBypass, true)) LogBypass(log, context.Request.Path);
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private bool WasBypassed(HttpContext context) =>
        context.Response.StatusCode == StatusCodes.Status200OK
        && context.Response.ContentType?.StartsWith("image/", StringComparison.OrdinalIgnoreCase) == true
        && isImageRequest(context.Request) && !context.Items.ContainsKey(ReachedKey);

    private void ReportCache(string method)
    {
        if (!Interlocked.Exchange(ref _hasReportedCache, true)) LogCache(log, method);
    }

    [LoggerMessage(4, LogLevel.Warning,
        "{Method} precedes UseMillrace, so its cache can answer an image request with the original file. Call "
        + "UseMillrace first.")]
    private static partial void LogCache(ILogger log, string method);

    [LoggerMessage(5, LogLevel.Error,
        "Earlier middleware served {Path}, so Millrace did not apply its commands. Call UseMillrace before "
        + "UseStaticFiles, UseRouting and any cache. If the site uses ShortCircuit and does not call UseRouting, add "
        + "that call after UseMillrace.")]
    private static partial void LogBypass(ILogger log, PathString path);
}
