using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Millrace.Storage.Tests.S3;

/// <summary>
/// An HTTP proxy in front of an S3 store. A test decides whether to forward, modify or respond to each request.
/// </summary>
internal sealed class S3Proxy : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Uri _target;
    private readonly Func<HttpContext, S3Proxy, Task> _rule;

    private S3Proxy(Uri target, int port, Func<HttpContext, S3Proxy, Task> rule)
    {
        (_target, _rule) = (target, rule);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http1);
        });
        _app = builder.Build();
        _app.Run(context => _rule(context, this));
    }

    /// <summary>The URL that the proxy listens on.</summary>
    public Uri Endpoint => new(_app.Urls.First());

    /// <summary>Starts a proxy.</summary>
    /// <param name="target">The endpoint of the real store.</param>
    /// <param name="rule">The handler for each request.</param>
    /// <param name="port">The port to listen on, or 0 for any free port.</param>
    public static async Task<S3Proxy> OpenAsync(Uri target, Func<HttpContext, S3Proxy, Task> rule, int port = 0)
    {
        var proxy = new S3Proxy(target, port, rule);
        await proxy._app.StartAsync();
        return proxy;
    }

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

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _app.DisposeAsync();
    }

    // Uses the raw request target, because the signature covers its percent-encoding.
    private static string RawTarget(HttpContext context) =>
        context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.RawTarget;
}
