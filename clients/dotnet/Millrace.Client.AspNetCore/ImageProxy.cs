using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Millrace.Client.AspNetCore;

/// <summary>Replaces the site's response with that of Millrace. Only the listed headers are passed on.</summary>
internal sealed partial class ImageProxy(HttpClient http, Uri server, ILogger<ImageProxy> log)
{
    private const int ErrorBytesMax = 600;

    private static readonly string[] RequestHeaders = ["Accept", "If-None-Match", "If-Modified-Since"];

    // The site's values of these headers describe the original file.
    private static readonly string[] FileHeaders =
    [
        "Content-Type", "Content-Length", "Content-Encoding", "Content-Disposition", "Accept-Ranges", "ETag",
        "Last-Modified", "Cache-Control", "Expires", "Age",
    ];

    private static readonly string[] ResponseHeaders =
    [
        "Content-Type", "Content-Length", "ETag", "Last-Modified", "Cache-Control", "Age", "Vary", "Cache-Status",
        "Content-Security-Policy", "Millrace-Warning",
    ];

    private readonly string _baseUrl = server.GetLeftPart(UriPartial.Path).TrimEnd('/');

    /// <summary>Responds with an error and returns true if Millrace itself has sent the request.</summary>
    public bool RejectLoop(HttpContext context)
    {
        if (context.Request.Headers.UserAgent != "Millrace") return false;
        LogLoop(log, context.Request.Path);
        Fail(context.Response, StatusCodes.Status508LoopDetected);
        return true;
    }

    public async Task ForwardAsync(HttpContext context)
    {
        var (response, siteRules) = (context.Response, PrivateCaching.GetSiteRules(context));
        foreach (var name in FileHeaders) response.Headers.Remove(name);
        try
        {
            using var request = CreateRequest(context.Request);
            using var result = await http.SendAsync(
                request, HttpCompletionOption.ResponseHeadersRead, context.RequestAborted);
            if (IsImage(result)) await CopyAsync(result, context, siteRules);
            else await ReportAsync(result, context);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or IOException or OperationCanceledException)
        {
            HandleFailure(context, exception);
        }
    }

    // A path such as /docs/ reaches a page of Millrace itself, which must not be served under the site's origin.
    private static bool IsImage(HttpResponseMessage result) => result.StatusCode == HttpStatusCode.NotModified
        || (result.StatusCode == HttpStatusCode.OK
            && result.Content.Headers.ContentType?.MediaType?.StartsWith("image/", StringComparison.Ordinal) == true);

    // The path is the decoded one that the site has authorized, so a percent sign in it must be escaped again.
    private HttpRequestMessage CreateRequest(HttpRequest visitor)
    {
        var decoded = visitor.PathBase.Value + visitor.Path.Value;
        var path = new PathString(decoded.Replace("%", "%25", StringComparison.Ordinal));
        var request = new HttpRequestMessage(
            HttpMethod.Parse(visitor.Method), _baseUrl + path.ToUriComponent() + visitor.QueryString.ToUriComponent());
        foreach (var name in RequestHeaders)
        {
            if (visitor.Headers[name].ToString() is { Length: > 0 } value && Ascii.IsValid(value))
                request.Headers.TryAddWithoutValidation(name, value);
        }
        return request;
    }

    private static async Task CopyAsync(
        HttpResponseMessage result, HttpContext context, CacheControlHeaderValue? siteRules)
    {
        var response = context.Response;
        response.StatusCode = (int)result.StatusCode;
        foreach (var (name, values) in result.Headers.NonValidated.Concat(result.Content.Headers.NonValidated))
        {
            if (ResponseHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
                response.Headers.Append(name, values.ToString());
        }
        if (siteRules is not null)
        {
            var headers = response.GetTypedHeaders();
            headers.CacheControl = PrivateCaching.Combine(siteRules, headers.CacheControl ?? new());
        }
        await result.Content.CopyToAsync(response.Body, context.RequestAborted);
    }

    // The error text can name internal hosts, so it is logged instead of sent.
    private async Task ReportAsync(HttpResponseMessage result, HttpContext context)
    {
        var bytes = new byte[ErrorBytesMax];
        var body = await result.Content.ReadAsStreamAsync(context.RequestAborted);
        var length = await body.ReadAtLeastAsync(
            bytes, bytes.Length, throwOnEndOfStream: false, context.RequestAborted);
        var text = string.Concat(Encoding.UTF8.GetString(bytes, 0, length).Where(letter => !char.IsControl(letter)));
        LogRejected(log, (int)result.StatusCode, result.RequestMessage?.RequestUri?.AbsolutePath, text);
        Fail(context.Response, result.IsSuccessStatusCode ? StatusCodes.Status502BadGateway : (int)result.StatusCode);
        context.Response.Headers.RetryAfter = new StringValues(result.Headers.RetryAfter?.ToString());
    }

    private void HandleFailure(HttpContext context, Exception exception)
    {
        if (context.RequestAborted.IsCancellationRequested) return;
        LogUnavailable(log, _baseUrl, context.Request.Path, exception.Message);
        if (context.Response.HasStarted) context.Abort();
        else if (exception is OperationCanceledException) Fail(context.Response, StatusCodes.Status504GatewayTimeout);
        else Fail(context.Response, StatusCodes.Status502BadGateway);
    }

    private static void Fail(HttpResponse response, int status)
    {
        foreach (var name in FileHeaders) response.Headers.Remove(name);
        response.StatusCode = status;
        response.Headers.CacheControl = CacheControlHeaderValue.NoStoreString;
    }

    [LoggerMessage(1, LogLevel.Error,
        "Millrace at {Server} is unavailable, so {Path} was not served. Check that it is running. {Reason}")]
    private static partial void LogUnavailable(ILogger log, string server, PathString path, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Millrace responded with {Status} and no image for {Path}: {Reason}")]
    private static partial void LogRejected(ILogger log, int status, string? path, string reason);

    [LoggerMessage(3, LogLevel.Error,
        "Millrace requested {Path} with image commands, which would cause a loop. Exclude its requests from the "
        + "redirect or rewrite rule that adds the commands.")]
    private static partial void LogLoop(ILogger log, PathString path);
}
