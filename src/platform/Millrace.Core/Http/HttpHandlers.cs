using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Millrace.Core.Http;

/// <summary>
/// Creates the handlers of all HTTP clients. Unless a caller configures otherwise, a handler follows no redirects,
/// keeps no cookies, decodes no bodies, and trusts the system's certificate authorities without revocation checks.
/// Each caller sets its own timeouts. A failed request throws <see cref="HttpRequestException"/>.
/// </summary>
public static class HttpHandlers
{
    // A new connection resolves the host name again.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(2);

    /// <summary>Creates a handler for another role. It uses no proxy, and leaves retries to the caller.</summary>
    public static HttpMessageHandler CreateInternal(Action<SocketsHttpHandler>? configure = null) =>
        new ConnectionErrorHandler(Create(usesProxy: false, configure), unpooled: null);

    /// <summary>
    /// Creates a handler for any other server. It uses the process's default proxy, and repeats a GET or HEAD
    /// request once if the connection is reset.
    /// </summary>
    public static HttpMessageHandler CreateExternal(Action<SocketsHttpHandler>? configure = null) =>
        new ConnectionErrorHandler(
            Create(usesProxy: true, configure),
            Create(usesProxy: true, configure + (handler => handler.PooledConnectionLifetime = TimeSpan.Zero)));

    private static SocketsHttpHandler Create(bool usesProxy, Action<SocketsHttpHandler>? configure)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = usesProxy,
            AllowAutoRedirect = false,
            UseCookies = false,
            // A caller that decodes a body must limit the decoded size itself.
            AutomaticDecompression = DecompressionMethods.None,
            // Third parties must not receive trace headers, and roles pass the trace context in their messages.
            ActivityHeadersPropagator = null,
            PooledConnectionLifetime = ConnectionLifetime,
            SslOptions = { CertificateRevocationCheckMode = X509RevocationMode.NoCheck },
        };
        configure?.Invoke(handler);
        return handler;
    }
}
