using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Engines;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>A request that a proxy forwarded, with its request target exactly as it was sent.</summary>
internal sealed record ForwardedRequest(string Target, string Headers);

/// <summary>Relays a proxy's requests to the service, records them, and simulates outages.</summary>
internal sealed class Upstream : StubServer
{
    private static readonly string[] RequestHeaders = ["Accept", "Range", "If-None-Match", "If-Modified-Since"];
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Uri _service;

    private Upstream(Uri service, X509Certificate2? certificate)
        : base(configure: certificate is null ? null : listener => listener.UseHttps(certificate))
    {
        _service = service;
        App.Run(HandleAsync);
    }

    /// <summary>The host and port to which the proxy connects.</summary>
    public string Authority => Endpoint.Authority;

    /// <summary>The requests so far, except for the proxy's health checks.</summary>
    public ConcurrentQueue<ForwardedRequest> Requests { get; } = new();

    /// <summary>The response to the proxy's health checks.</summary>
    public int HealthStatus { get; set; } = StatusCodes.Status200OK;

    /// <summary>If set, handles requests instead of the service.</summary>
    public Action<HttpContext>? Override { get; set; }

    /// <summary>If set, replaces the Cache-Control header of successful responses.</summary>
    public string? CacheControl { get; set; }

    /// <summary>Precedes each relayed target, so that a proxy can serve any mount at its root.</summary>
    public string PathPrefix { get; set; } = "";

    public static Task<Upstream> StartAsync(Uri service, X509Certificate2? certificate = null) =>
        ListenAsync(new Upstream(service, certificate));

    /// <summary>Creates a URL whose path is sent without normalization.</summary>
    public static Uri ExactUrl(Uri server, string target) => new(
        server.GetLeftPart(UriPartial.Authority) + target,
        new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _client.Dispose();
    }

    private async Task HandleAsync(HttpContext context)
    {
        var headers = context.Request.Headers;
        if (headers.UserAgent != Proxy.UserAgent)
        {
            context.Response.StatusCode = HealthStatus;
            return;
        }
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        Requests.Enqueue(new(target, string.Join('\n', headers.Select(header => $"{header.Key}: {header.Value}"))));
        if (Override is { } handle) handle(context);
        else await RelayAsync(context, target);
    }

    private async Task RelayAsync(HttpContext context, string target)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, ExactUrl(_service, PathPrefix + target));
        foreach (var name in RequestHeaders.Where(context.Request.Headers.ContainsKey))
            request.Headers.TryAddWithoutValidation(name, context.Request.Headers[name].ToString());
        using var response = await _client.SendAsync(request, context.RequestAborted);
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
            context.Response.Headers[name] = values.ToString();
        context.Response.Headers.Remove("Transfer-Encoding");
        if (response.IsSuccessStatusCode && CacheControl is { } value) context.Response.Headers.CacheControl = value;
        var body = await response.Content.ReadAsByteArrayAsync(context.RequestAborted);
        if (body.Length > 0) await context.Response.Body.WriteAsync(body, context.RequestAborted);
    }
}
