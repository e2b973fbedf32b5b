using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>
/// The HTTP client for all requests to untrusted URLs. The client uses only the configured proxy, keeps cookies only
/// within one call, validates every redirect like the original URL, and limits the response size. Thread-safe.
/// </summary>
public sealed partial class GuardedClient : IDisposable
{
    private readonly HttpMessageInvoker _http;
    private readonly ConnectionSlots _slots;
    private readonly TimeProvider _time;

    /// <summary>Creates the client and logs a warning for each setting that weakens the default restrictions.</summary>
    public GuardedClient(
        IOptions<OutboundOptions> options, ResolveHost resolve, TimeProvider time, ILogger<GuardedClient> logger)
    {
        _time = time;
        _slots = new ConnectionSlots(options.Value.ConnectionsPerHostMax);
        Rules = options.Value.ToRules();
        _http = new HttpMessageInvoker(CreateHandler(options.Value, Rules, resolve, time));
        if (Rules.Networks.Count > 0) LogNetworks(logger, string.Join(", ", Rules.Networks));
        if (Rules.AllowsHttp) LogHttp(logger);
        if (options.Value.AllowInvalidCertificates) LogCertificates(logger);
        if (options.Value.Proxy is { } proxy) LogProxy(logger, proxy);
    }

    /// <summary>The rules for allowed destinations.</summary>
    public OutboundRules Rules { get; }

    /// <summary>Sends a request to an untrusted URL.</summary>
    /// <param name="cancellationToken">Cancels the request. The server may already have received it.</param>
    /// <exception cref="OperationCanceledException">
    /// The caller canceled the request. A timeout is returned as a fault instead.
    /// </exception>
    public async Task<OutboundResult> SendAsync(OutboundCall call, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(call.Timeout, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await FollowAsync(call, linked.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = $"The server did not respond within {call.Timeout.TotalSeconds:0.###} s.";
            return OutboundResult.Failure(OutboundFaultKind.TimedOut, reason);
        }
        catch (HttpRequestException exception)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return ToFaultResult(exception);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<OutboundResult> FollowAsync(OutboundCall call, CancellationToken cancellationToken)
    {
        var cookies = new RedirectCookies();
        var text = call.Url;
        for (var redirects = 0; redirects <= call.RedirectsMax; redirects++)
        {
            var verdict = OutboundUrl.Check(text, call.Rules ?? Rules);
            if (verdict.Url is not { } url) return OutboundResult.Failure(verdict.Refusal!.Value);
            if (call.Allows?.Invoke(url) == false) return OutboundResult.Failure(OutboundUrlError.HostNotListed);
            using var request = call.CreateRequest(RequestTargets.Create(text, url));
            cookies.AddTo(request, url);
            var response = await SendOnceAsync(call, request, url, cancellationToken);
            if (call.RedirectsMax == 0 || RequestTargets.GetRedirect(response.Message, text, url) is not { } next)
                return new(response, null);
            using (response) cookies.Store(response.Message, url);
            text = next;
        }
        return OutboundResult.Failure(
            OutboundFaultKind.TooManyRedirects, $"The request was redirected more than {call.RedirectsMax} times.");
    }

    private async Task<OutboundResponse> SendOnceAsync(
        OutboundCall call, HttpRequestMessage request, Uri url, CancellationToken cancellationToken)
    {
        var slot = await _slots.EnterAsync(call.Partition, url, cancellationToken);
        HttpResponseMessage? response = null;
        try
        {
            response = await _http.SendAsync(request, cancellationToken);
            var content = await response.Content.ReadAsStreamAsync(cancellationToken);
            return new OutboundResponse(response, new LimitedStream(content, call.BodyBytesMax), slot);
        }
        catch
        {
            response?.Dispose();
            slot.Dispose();
            throw;
        }
    }

    private static OutboundResult ToFaultResult(HttpRequestException exception)
    {
        for (Exception? cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is ForbiddenAddressException)
                return OutboundResult.Failure(OutboundFaultKind.Refused, "The host has no public IP address.");
            if (cause is AuthenticationException)
                return OutboundResult.Failure(OutboundFaultKind.Tls, "The TLS handshake or certificate check failed.");
            if (cause is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData })
                return OutboundResult.Failure(OutboundFaultKind.Unreachable, "The host name could not be resolved.");
        }
        return exception.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.ProxyTunnelError
            ? OutboundResult.Failure(OutboundFaultKind.Unreachable, "Could not connect to the server.")
            : OutboundResult.Failure(OutboundFaultKind.Broken,
                "The connection was interrupted, or the response was not valid HTTP.");
    }

    private static SocketsHttpHandler CreateHandler(
        OutboundOptions options, OutboundRules rules, ResolveHost resolve, TimeProvider time)
    {
        // With a proxy, the client connects only to the proxy, which may have a private address.
        var allows = options.Proxy is null ? rules.Allows : (Func<IPAddress, bool>)(_ => true);
        var dialler = new GuardedConnector(allows, options.AddressesMax, resolve, time);
        return new SocketsHttpHandler
        {
            ConnectCallback = async (context, cancellationToken) =>
                await dialler.ConnectToHostAsync(context.DnsEndPoint, cancellationToken),
            UseProxy = options.Proxy is not null,
            Proxy = options.Proxy is { } proxy ? new EgressProxy(new Uri(proxy)) : null,
            UseCookies = false,
            AllowAutoRedirect = false,
            Credentials = null,
            // A caller that decodes a body must limit the decoded size itself.
            AutomaticDecompression = DecompressionMethods.None,
            // Do not send trace headers to third parties.
            ActivityHeadersPropagator = null,
            ConnectTimeout = options.ConnectTimeout,
            MaxResponseHeadersLength = options.HeadKibMax,
            MaxResponseDrainSize = 0,
            PooledConnectionLifetime = options.ConnectionLifetime,
            SslOptions = new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                RemoteCertificateValidationCallback =
                    (_, _, _, errors) => errors == SslPolicyErrors.None || options.AllowInvalidCertificates,
            },
        };
    }

    /// <summary>Sends all requests through the proxy. The built-in WebProxy bypasses some hosts.</summary>
    private sealed class EgressProxy(Uri address) : IWebProxy
    {
        public ICredentials? Credentials { get; set; }

        public Uri GetProxy(Uri destination) => address;

        public bool IsBypassed(Uri host) => false;
    }

    [LoggerMessage(6000, LogLevel.Warning,
        "Outbound:AllowedNetworks allows connections to {Networks}. Any client that can supply a URL can reach every "
        + "host in these networks")]
    private static partial void LogNetworks(ILogger logger, string networks);

    [LoggerMessage(6001, LogLevel.Warning,
        "Outbound:AllowHttp is enabled. Requests to http URLs are unencrypted and can be read in transit")]
    private static partial void LogHttp(ILogger logger);

    [LoggerMessage(6002, LogLevel.Warning,
        "Outbound:Proxy is set to {Proxy}. The proxy resolves host names, so the proxy must block private addresses")]
    private static partial void LogProxy(ILogger logger, string proxy);

    [LoggerMessage(6003, LogLevel.Warning,
        "Outbound:AllowInvalidCertificates is enabled. Outbound HTTPS requests can be intercepted")]
    private static partial void LogCertificates(ILogger logger);
}
