using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Storage.Tests.S3;

/// <summary>
/// An HTTP proxy in front of an S3 store. A test decides whether to forward, modify or respond to each request.
/// </summary>
internal sealed class S3Proxy : StubServer
{
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Uri _target;

    private S3Proxy(Uri target, int port, Func<HttpContext, S3Proxy, Task> rule)
        : base(new(IPAddress.Loopback, port))
    {
        _target = target;
        App.Run(context => rule(context, this));
    }

    /// <summary>Starts a proxy.</summary>
    /// <param name="target">The endpoint of the real store.</param>
    /// <param name="rule">The handler for each request.</param>
    /// <param name="port">The port to listen on, or 0 for any free port.</param>
    public static Task<S3Proxy> OpenAsync(Uri target, Func<HttpContext, S3Proxy, Task> rule, int port = 0) =>
        ListenAsync(new S3Proxy(target, port, rule));

    /// <summary>Forwards a request and copies the response to the client.</summary>
    public async Task PassAsync(HttpContext context)
    {
        using var answer = await ForwardAsync(context);
        context.Response.StatusCode = (int)answer.StatusCode;
        foreach (var (name, values) in answer.Headers.Concat(answer.Content.Headers))
        {
            if (!name.Equals("Transfer-Encoding", StringComparison.OrdinalIgnoreCase))
                context.Response.Headers[name] = values.ToArray();
        }
        if (!HttpMethods.IsHead(context.Request.Method) && answer.StatusCode != HttpStatusCode.NoContent)
            await answer.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    /// <summary>Forwards a request and returns the response without sending it to the client.</summary>
    public async Task<HttpResponseMessage> ForwardAsync(HttpContext context)
    {
        var source = context.Request;
        using var request = new HttpRequestMessage(
            new HttpMethod(source.Method), _target.GetLeftPart(UriPartial.Authority) + RawTarget(context));
        if (source.ContentLength is not null) request.Content = new StreamContent(source.Body);
        foreach (var (name, values) in source.Headers)
        {
            if (name is "Connection" or "Expect") continue;
            if (!request.Headers.TryAddWithoutValidation(name, values.ToArray()))
                request.Content?.Headers.TryAddWithoutValidation(name, values.ToArray());
        }
        return await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, context.RequestAborted);
    }

    public override ValueTask DisposeAsync()
    {
        _client.Dispose();
        return base.DisposeAsync();
    }

    // Uses the raw request target, because the signature covers its percent-encoding.
    private static string RawTarget(HttpContext context) =>
        context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.RawTarget;
}
