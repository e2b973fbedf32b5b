using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Millrace.Client;
using Millrace.Core.Retries;
using Millrace.Primitives;

namespace Millrace.WebConsole.Api;

/// <summary>
/// Streams uploads and downloads between the browser and an API, and adds the session's credential. Images therefore
/// stay on the console's origin and never pass through a circuit.
/// </summary>
internal sealed class ApiForwarder(
    ApiGateway gateway, ApiTransport transport, ConsoleEnvironment environment, TimeProvider time) : IDisposable
{
    // The edge enforces the actual limit.
    private const long BodyBytesMax = 1L << 30;

    // Forwarded content is untrusted, so it runs no scripts and has no access to the console's origin.
    private const string ContentPolicy =
        "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'; sandbox";

    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(10);

    private static readonly string[] RequestHeaders =
        ["Accept", "Range", "If-Match", "If-None-Match", "Idempotency-Key", "Prefer"];

    private static readonly HashSet<string> ResponseHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        "Content-Type", "Content-Length", "Content-Disposition", "Content-Range", "ETag", "Retry-After",
        "Server-Timing", "Cache-Status",
    };

    private readonly HttpMessageInvoker _http = new(transport, disposeHandler: false);

    public void Map(IEndpointRouteBuilder routes, string edgePath, string managementPath)
    {
        routes.MapMethods(edgePath + "/{**path}", ["GET", "HEAD", "POST", "PUT", "DELETE"],
            context => HandleAsync(context, () => GetRawPath(context, edgePath), FindEdgeAsync));
        foreach (var api in new[] { "/v1/account", "/admin/v1" })
        {
            routes.MapGet(managementPath + api + "/{**path}", ForwardToManagementAsync);
        }

        Task ForwardToManagementAsync(HttpContext context) => HandleAsync(
            context, () => GetRawPath(context, managementPath),
            (visitor, path, _) => Task.FromResult(gateway.FindManagement(visitor, path)));
    }

    /// <summary>Responds with a resource of the image API that never changes, and that the browser may keep.</summary>
    /// <param name="alternative">Where to redirect the browser instead of responding with 403 or 404, or null.</param>
    public Task ForwardImmutableAsync(HttpContext context, string path, string? alternative) =>
        HandleAsync(context, () => path, FindEdgeAsync, response =>
        {
            if (response.StatusCode == StatusCodes.Status200OK)
                response.Headers.CacheControl = "private, max-age=31536000, immutable";
            else if (alternative is not null && response.StatusCode is 403 or 404)
                response.Redirect(alternative);
        });

    public void Dispose() => _http.Dispose();

    private async Task<ApiTarget> FindEdgeAsync(Visitor visitor, string path, CancellationToken cancellationToken)
    {
        // The tenant's regions can have changed since the sign-in.
        var edge = gateway.FindEdge(
            environment.Edge is null ? await gateway.RefreshAsync(visitor, cancellationToken) : visitor);
        // An image URL is authorized by its signature and needs no key.
        return path.StartsWith("v1/", StringComparison.Ordinal) ? edge : edge with { Credential = null };
    }

    private async Task HandleAsync(
        HttpContext context, Func<string> getPath, Func<Visitor, string, CancellationToken, Task<ApiTarget>> findTarget,
        Action<HttpResponse>? adjust = null)
    {
        using var stall = new InactivityTimeout(StallLimit, time, context.RequestAborted);
        context.Request.Body = new ProgressStream(context.Request.Body, _ => stall.Restart());
        try
        {
            var path = getPath();
            var target = await findTarget((Visitor)context.User, path, stall.Token);
            using var response = await SendAsync(context, target, path, stall.Token);
            if (!IsApiOrImage(path, response)) throw new ApiException(404, null, "The URL did not return an image.");
            CopyHeaders(response, context.Response);
            adjust?.Invoke(context.Response);
            await CopyBodyAsync(response.Content, context, stall);
        }
        catch (ApiException exception)
        {
            var status = exception.IsUnavailable ? StatusCodes.Status502BadGateway : exception.Status;
            await Results.Problem(exception.Message, statusCode: status).ExecuteAsync(context);
        }
        catch (Exception failure)
            when (failure is HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            context.Abort();
        }
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpContext context, ApiTarget target, string path, CancellationToken cancellationToken)
    {
        // A signature covers the exact text of the path.
        var url = new Uri(
            target.BaseUrl.AbsoluteUri + path,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        try
        {
            var response = await _http.SendAsync(CreateRequest(context, target, url), cancellationToken);
            if (!HttpMethods.IsGet(context.Request.Method) || FindOtherRegion(response, url) is not { } region)
                return response;
            response.Dispose();
            return await _http.SendAsync(CreateRequest(context, target, region), cancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            throw target.CreateUnreachableError(exception);
        }
    }

    // A proxy can hide routes such as /metrics from the public, and the console must not expose them again.
    private static bool IsApiOrImage(string path, HttpResponseMessage response) =>
        path.StartsWith("v1/", StringComparison.Ordinal) || path.StartsWith("admin/v1/", StringComparison.Ordinal)
        || response.StatusCode == HttpStatusCode.NotModified
        || response.Content.Headers.ContentType?.MediaType?.Split('/') is ["image", _] or [_, "problem+json"];

    // A job's results are in the region that accepted the job.
    private static Uri? FindOtherRegion(HttpResponseMessage response, Uri url)
    {
        if (response.StatusCode != HttpStatusCode.TemporaryRedirect) return null;
        if (response.Headers.Location is not { IsAbsoluteUri: true } location) return null;
        if (!response.Headers.Contains("Millrace-Region")) return null;
        return location.Scheme == "https" || location.Scheme == url.Scheme ? location : null;
    }

    private static string GetRawPath(HttpContext context, string prefix)
    {
        var raw = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var marker = $"{ConsoleHost.Path}{prefix}/";
        var start = raw.Split('?')[0].IndexOf(marker, StringComparison.Ordinal);
        var path = start < 0 ? "" : raw[(start + marker.Length)..];
        return path.Length == 0 || Uri.UnescapeDataString(path.Split('?')[0]).Split('/').Contains("..")
            ? throw new ApiException(400, null, "The API path must not be empty or contain '..'.")
            : path;
    }

    private static HttpRequestMessage CreateRequest(HttpContext context, ApiTarget target, Uri url)
    {
        var request = new HttpRequestMessage(HttpMethod.Parse(context.Request.Method), url);
        request.Options.Set(ApiTransport.ClientKey, target.Client);
        if (target.Credential is { } credential) request.Headers.Authorization = new("Bearer", credential);
        foreach (var name in RequestHeaders.Where(context.Request.Headers.ContainsKey))
            request.Headers.TryAddWithoutValidation(name, context.Request.Headers[name].ToString());
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true })
            AddBody(context, request);
        return request;
    }

    private static void AddBody(HttpContext context, HttpRequestMessage request)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = BodyBytesMax;
        request.Content = new StreamContent(context.Request.Body);
        request.Content.Headers.ContentLength = context.Request.ContentLength;
        if (context.Request.ContentType is { } type)
            request.Content.Headers.TryAddWithoutValidation("Content-Type", type);
        // Without this, the edge's rejection of an oversized upload would be lost when it closes the connection.
        request.Headers.ExpectContinue = true;
    }

    // Scripts show an error on the page, and the browser shows that of a failed download.
    private static async Task CopyBodyAsync(HttpContent body, HttpContext context, InactivityTimeout stall)
    {
        var isProblem = body.Headers.ContentType?.MediaType == "application/problem+json";
        if (!isProblem || HttpMethods.IsHead(context.Request.Method))
        {
            await body.CopyToAsync(new ProgressStream(context.Response.Body, _ => stall.Restart()), stall.Token);
            return;
        }
        var problem = await body.ReadFromJsonAsync<Problem>(stall.Token);
        var text = JsonSerializer.SerializeToUtf8Bytes(problem?.ForPeople(), ApiResponse.JsonOptions);
        context.Response.ContentLength = text.Length;
        await context.Response.Body.WriteAsync(text, stall.Token);
    }

    private static void CopyHeaders(HttpResponseMessage from, HttpResponse to)
    {
        to.StatusCode = (int)from.StatusCode;
        foreach (var (name, values) in from.Headers.NonValidated.Concat(from.Content.Headers.NonValidated))
        {
            if (ResponseHeaders.Contains(name) || name.StartsWith("Millrace-", StringComparison.OrdinalIgnoreCase))
                to.Headers[name] = values.ToString();
        }
        to.Headers.ContentSecurityPolicy = ContentPolicy;
        if (from.RequestMessage?.Headers.Authorization is null) to.Headers.CacheControl = "private, no-cache";
    }
}
