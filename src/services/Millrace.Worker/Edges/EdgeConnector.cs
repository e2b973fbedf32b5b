using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Millrace.Core.Caching;
using Millrace.Core.Certificates;
using Millrace.Core.Http;
using Millrace.Core.Retries;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Worker.Edges;

/// <summary>
/// Sends HTTP/1.1 requests to edges, authenticated with the cluster secret and using TLS if configured.
/// </summary>
internal sealed class EdgeConnector : IDisposable
{
    private const int HeaderKilobytesMax = 16;
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    // Limiting the connection lifetime ensures that DNS changes are picked up.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly EdgeLinkOptions _options;
    private readonly LocalWorker _worker;
    private readonly TimeProvider _time;
    private readonly SslClientAuthenticationOptions _tls;
    private readonly HttpMessageInvoker _calls;

    private readonly RecentResults<Uri?> _addresses =
        new(text => Uri.TryCreate(text, UriKind.Absolute, out var address) ? address : null);

    /// <summary>Loads the cluster secret and the certificates.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The secret or a certificate is invalid.</exception>
    public EdgeConnector(IOptions<EdgeLinkOptions> options, LocalWorker worker, TimeProvider time)
    {
        _options = options.Value;
        _worker = worker;
        _time = time;
        Secret = ClusterSecret.Read(_options.SecretPath);
        try
        {
            _tls = CreateTlsOptions();
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            string?[] paths = [_options.CertificatePath, _options.KeyPath, _options.AuthorityPath];
            throw new InvalidDataException(
                $"A TLS file is invalid ({string.Join(", ", paths.OfType<string>())}): {exception.Message}", exception);
        }
        _calls = new HttpMessageInvoker(HttpHandlers.CreateInternal(Configure));
    }

    /// <summary>The secret that authenticates this worker to edges.</summary>
    public ClusterSecret Secret { get; }

    /// <summary>
    /// Parses an edge address. Returns null if it is not an HTTP or HTTPS URL, or if TLS is required and the URL uses
    /// HTTP.
    /// </summary>
    public Uri? ParseAddress(string source)
    {
        if (_addresses.Get(source) is not { } address) return null;
        if (address.Scheme == Uri.UriSchemeHttps) return address;
        return address.Scheme == Uri.UriSchemeHttp && !RequiresTls ? address : null;
    }

    /// <summary>Sends a request and returns as soon as the response headers arrive.</summary>
    /// <exception cref="HttpRequestException">The edge is unreachable or closed the connection.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        Uri edge, HttpMethod method, string path, Action<HttpRequestMessage>? prepare,
        CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, new Uri(edge, path))
        {
            Version = HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Headers.TryAddWithoutValidation("Authorization", Secret.Authorization);
        request.Headers.TryAddWithoutValidation(WorkerProtocolHttp.Worker, _worker.Identity.Instance.ToString("N"));
        prepare?.Invoke(request);
        return await _calls.SendAsync(request, cancellationToken);
    }

    /// <summary>Creates the invoker for one session, whose connection is not part of the pool for images.</summary>
    /// <param name="onReceived">Called whenever data arrives from the edge.</param>
    public HttpMessageInvoker CreateSessionInvoker(Action onReceived) => new(HttpHandlers.CreateInternal(handler =>
    {
        Configure(handler);
        handler.PlaintextStreamFilter = (context, _) => new(new SessionStream(context.PlaintextStream, onReceived));
    }));

    public void Dispose() => _calls.Dispose();

    private bool RequiresTls => (_options.CertificatePath ?? _options.AuthorityPath) is not null;

    private void Configure(SocketsHttpHandler handler)
    {
        handler.ConnectCallback = ConnectAsync;
        handler.ConnectTimeout = _options.ConnectTimeout + _options.RequestTimeout;
        handler.MaxConnectionsPerServer = _options.ConnectionsMax;
        handler.MaxResponseHeadersLength = HeaderKilobytesMax;
        handler.PooledConnectionIdleTimeout = IdleTimeout;
        handler.PooledConnectionLifetime = Lifetime;
        handler.SslOptions = _tls;
    }

    // The handler's own timeout also counts the time in which this process is stalled, so it is only an upper limit.
    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        using var timeout = new PeerTimeout(_options.ConnectTimeout, _time, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, timeout.Token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            if (timeout.HasExpired) throw new SocketException((int)SocketError.TimedOut);
            throw;
        }
    }

    private SslClientAuthenticationOptions CreateTlsOptions()
    {
        var tls = new SslClientAuthenticationOptions();
        if (_options.CertificatePath is { } certificate)
            tls.ClientCertificateContext = CertificateFiles.LoadChain(certificate, _options.KeyPath);
        if (_options.AuthorityPath is { } authorities)
            tls.CertificateChainPolicy = CertificateFiles.LoadAuthorities(authorities);

        // The handshake has already built the chain with that policy.
        tls.RemoteCertificateValidationCallback = PeerCertificates.CreateServerCheck(authorities: null);
        return tls;
    }
}
