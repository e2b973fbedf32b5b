using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Http;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>
/// The HTTP client for all requests to untrusted URLs. The client uses only the configured proxy, keeps cookies only
/// within one call, validates every redirect like the original URL, and limits the response size. Thread-safe.
/// </summary>
public sealed partial class GuardedClient : IDisposable
{
    private const int IssuerRedirectsMax = 3;
    private static readonly TimeSpan IssuerTimeout = TimeSpan.FromSeconds(5);

    private static readonly OutboundFault NoPublicAddress =
        new(OutboundFaultKind.Refused, "The host has no public IP address.") { IsAddressForbidden = true };

    private readonly HttpMessageInvoker _http;

    // Addresses are checked when a connection opens, so other calls must not reuse a connection to a private address.
    private readonly HttpMessageInvoker _privateHttp;

    // The HTTP handler's own limit cannot be used, because all tenants would share it.
    private readonly PartitionedRateLimiter<(string Partition, string Server)> _slots;

    private readonly IssuerCache _issuers;
    private readonly TimeProvider _time;

    /// <summary>Creates the client and logs a warning for each setting that weakens the default restrictions.</summary>
    public GuardedClient(
        IOptions<OutboundOptions> options, ResolveHost resolve, TimeProvider time, ILogger<GuardedClient> logger)
    {
        _time = time;
        _slots = PartitionedRateLimiter.Create<(string, string), (string, string)>(
            key => RateLimitPartition.GetConcurrencyLimiter(
                key, _ => new() { PermitLimit = options.Value.ConnectionsPerHostMax, QueueLimit = int.MaxValue }));
        Rules = options.Value.ToRules();
        _issuers = new IssuerCache(time);
        _http = new(HttpHandlers.CreateExternal(handler => Configure(handler, options.Value, Rules, resolve)));
        _privateHttp = new(HttpHandlers.CreateExternal(
            handler => Configure(handler, options.Value, PrivateNetworks.AddTo(Rules), resolve)));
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

    public void Dispose()
    {
        _http.Dispose();
        _privateHttp.Dispose();
        _slots.Dispose();
    }

    private OutboundRules GetRules(OutboundCall call, string text)
    {
        var rules = call.Rules ?? Rules;
        if (call.AllowsPrivate is not { } allows || !Uri.TryCreate(text, UriKind.Absolute, out var url)) return rules;
        return allows(url) ? PrivateNetworks.AddTo(rules) : rules;
    }

    private async Task<OutboundResult> FollowAsync(OutboundCall call, CancellationToken cancellationToken)
    {
        var cookies = new RedirectCookies();
        var text = call.Url;
        List<OutboundResponse> redirects = [];
        while (redirects.Count <= call.RedirectsMax)
        {
            var isRedirected = redirects.Count > 0;
            var verdict = OutboundUrl.Check(text, GetRules(call, text));
            if (verdict.Value is not { } url) return OutboundResult.Failure(verdict.Error!.Kind, isRedirected);
            if (call.Allows?.Invoke(url) == false)
                return OutboundResult.Failure(OutboundUrlError.HostNotListed, isRedirected);
            var response = await SendWithIssuersAsync(call, text, url, cookies, cancellationToken);
            if (call.RedirectsMax == 0 || RequestTargets.GetRedirect(response.Message, text, url) is not { } next)
                return new(response, null) { IsRedirected = isRedirected, Redirects = redirects };
            redirects.Add(response);
            using (response) cookies.Store(response.Message, url);
            text = next;
        }
        return OutboundResult.Failure(
            OutboundFaultKind.TooManyRedirects, $"The request was redirected more than {call.RedirectsMax} times.");
    }

    // Any request can be repeated after a failed handshake, because the server has not received it.
    private async Task<OutboundResponse> SendWithIssuersAsync(
        OutboundCall call, string text, Uri url, RedirectCookies cookies, CancellationToken cancellationToken)
    {
        for (var downloads = 0; ; downloads++)
        {
            using var request = call.CreateRequest(RequestTargets.Create(text, url));
            cookies.AddTo(request, url);
            try
            {
                return await SendOnceAsync(call, request, url, cancellationToken);
            }
            catch (HttpRequestException exception) when (downloads < IssuerCache.MissingMax
                && exception.GetBaseException() is MissingIssuerException missing)
            {
                if (!await TryDownloadIssuerAsync(missing.Url, call.Partition, cancellationToken)) throw;
            }
        }
    }

    // Issuers are published over plain HTTP. A redirect to HTTPS is rejected, because it could need an issuer itself.
    private async Task<bool> TryDownloadIssuerAsync(string url, string partition, CancellationToken cancellationToken)
    {
        var call = new OutboundCall
        {
            Url = url,
            CreateRequest = target => new(HttpMethod.Get, target),
            Partition = partition,
            Timeout = IssuerTimeout,
            BodyBytesMax = IssuerCache.FileBytesMax,
            Rules = Rules with { AllowsHttp = true },
            Allows = target => target.Scheme == Uri.UriSchemeHttp,
            RedirectsMax = IssuerRedirectsMax,
        };
        using var result = await SendAsync(call, cancellationToken);
        if (result.Response is not { Status: HttpStatusCode.OK } response) return false;
        try
        {
            using var file = new MemoryStream();
            await response.Content.CopyToAsync(file, cancellationToken);
            _issuers.Add(url, file.ToArray());
            return true;
        }
        catch (Exception exception) when (exception is IOException or CryptographicException)
        {
            return false;
        }
    }

    private async Task<OutboundResponse> SendOnceAsync(
        OutboundCall call, HttpRequestMessage request, Uri url, CancellationToken cancellationToken)
    {
        // The queue accepts every request, and the call's timeout limits the wait.
        var server = url.GetLeftPart(UriPartial.Authority);
        var slot = await _slots.AcquireAsync((call.Partition, server), 1, cancellationToken);
        HttpResponseMessage? response = null;
        try
        {
            var http = call.AllowsPrivate?.Invoke(url) == true ? _privateHttp : _http;
            response = await http.SendAsync(request, cancellationToken);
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
                return new(null, NoPublicAddress);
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

    private void Configure(
        SocketsHttpHandler handler, OutboundOptions options, OutboundRules rules, ResolveHost resolve)
    {
        // With a proxy, the client connects only to the proxy, which may have a private address.
        var allows = options.Proxy is null ? rules.Allows : (Func<IPAddress, bool>)(_ => true);
        var connector = new GuardedConnector(allows, options.AddressesMax, resolve, _time);
        handler.ConnectCallback = async (context, cancellationToken) =>
            await connector.ConnectToHostAsync(context.DnsEndPoint, cancellationToken);
        handler.UseProxy = options.Proxy is not null;
        handler.Proxy = options.Proxy is { } proxy ? new EgressProxy(new Uri(proxy)) : null;
        handler.ConnectTimeout = options.ConnectTimeout;
        handler.MaxResponseHeadersLength = options.HeadKibMax;
        handler.MaxResponseDrainSize = 0;
        handler.PooledConnectionLifetime = options.ConnectionLifetime;
        handler.SslOptions.EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13;
        handler.SslOptions.CertificateChainPolicy = IssuerCache.CreatePolicy();
        handler.SslOptions.RemoteCertificateValidationCallback =
            (_, _, chain, errors) => options.AllowInvalidCertificates || _issuers.Validate(chain, errors);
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
