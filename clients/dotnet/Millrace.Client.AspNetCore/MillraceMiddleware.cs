using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Millrace.Client.AspNetCore;

/// <summary>
/// Lets the site answer an image request as if it were for the file itself, and replaces a successful response with
/// the result from Millrace. Every access rule of the site therefore applies, wherever it is in the pipeline.
/// </summary>
internal sealed class MillraceMiddleware(
    RequestDelegate next, ImageProxy proxy, PipelineOrder order, PathString[] externalPaths)
{
    private static readonly HashSet<string> Commands = new(StringComparer.OrdinalIgnoreCase)
    {
        "width", "height", "rmode", "ranchor", "rxy", "rcolor", "rsampler", "orient", "compand", "cc", "bgcolor",
        "format", "quality", "autoorient",
    };

    private static readonly HashSet<string> Extensions = new(StringComparer.OrdinalIgnoreCase)
    {
        ".jpg", ".jpeg", ".jfif", ".png", ".gif", ".webp", ".avif", ".heic", ".heif", ".jxl", ".bmp", ".tif", ".tiff",
    };

    private static readonly string[] Conditions =
        ["If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since", "If-Range", "Range"];

    public Task InvokeAsync(HttpContext context) =>
        IsImageRequest(context.Request) ? ServeAsync(context) : next(context);

    // Servers disagree about which file a path with a backslash or an empty segment names.
    public static bool IsImageRequest(HttpRequest request) =>
        request is { QueryString.HasValue: true, Path.Value: { } path }
        && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        && Extensions.Contains(Path.GetExtension(path)) && request.Query.Keys.Any(Commands.Contains)
        && !path.Contains('\\') && !path.Contains("//", StringComparison.Ordinal);

    private async Task ServeAsync(HttpContext context)
    {
        order.Enter(context);
        if (proxy.RejectLoop(context)) return;
        await RequestFileAsync(context);
        if (!context.Response.HasStarted && IsAllowed(context)) await proxy.ForwardAsync(context);
    }

    // The condition lets the site confirm the file without reading it. Without commands, no other resizer runs.
    private async Task RequestFileAsync(HttpContext context)
    {
        var request = context.Request;
        var (query, body) = (request.QueryString, context.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        var conditions = Array.ConvertAll(Conditions, name => (name, request.Headers[name]));
        await using var filter = new ResponseFilter(body.Stream, () => IsAllowed(context));
        var filtered = new StreamResponseBodyFeature(filter, body);
        try
        {
            foreach (var name in Conditions) request.Headers[name] = StringValues.Empty;
            request.Headers.IfNoneMatch = "*";
            request.QueryString = Microsoft.AspNetCore.Http.QueryString.Create(
                request.Query.Where(parameter => !Commands.Contains(parameter.Key) && parameter.Key != "hmac"));
            context.Features.Set<IHttpResponseBodyFeature>(filtered);
            await next(context);
            await filtered.CompleteAsync();
        }
        finally
        {
            context.Features.Set(body);
            request.QueryString = query;
            foreach (var (name, value) in conditions) request.Headers[name] = value;
        }
    }

    // A login page can have status 200.
    private bool IsAllowed(HttpContext context) => context.Response.StatusCode switch
    {
        StatusCodes.Status304NotModified => true,
        StatusCodes.Status200OK => context.Response.ContentType is { } type
            && (type.StartsWith("image/", StringComparison.OrdinalIgnoreCase) || type == "application/octet-stream"),
        StatusCodes.Status404NotFound => Array.Exists(externalPaths, context.Request.Path.StartsWithSegments),
        _ => false,
    };
}
