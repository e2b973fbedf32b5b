using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Internal;

/// <summary>Configures Kestrel for the internal listener.</summary>
internal static class InternalListener
{
    private static readonly TimeSpan KeepAlive = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Sets the limits and listens on each configured address, using TLS for HTTPS addresses.</summary>
    public static void Configure(KestrelServerOptions server, InternalOptions options)
    {
        server.AddServerHeader = false;
        server.Limits.MaxConcurrentConnections = options.ConnectionsMax;
        server.Limits.MaxConcurrentUpgradedConnections = options.ConnectionsMax;
        server.Limits.KeepAliveTimeout = KeepAlive;
        server.Limits.RequestHeadersTimeout = HeadersTimeout;
        server.Limits.MaxRequestBodySize = ResultBodyMax(options);
        foreach (var address in InternalFiles.ParseAddresses(options)) Listen(server, address, options);
    }

    /// <summary>
    /// Returns the maximum size of a result request body in bytes, including the reply header and text.
    /// </summary>
    public static long ResultBodyMax(InternalOptions options) =>
        KernelFrames.ReplyHeaderBytes + KernelFrames.TextBytesMax + options.ResultBytesMax;

    private static void Listen(KestrelServerOptions server, BindingAddress address, InternalOptions options)
    {
        void Use(ListenOptions listen)
        {
            listen.Protocols = HttpProtocols.Http1;
            if (InternalFiles.IsSecure(address)) listen.UseHttps(https => ConfigureTls(https, options));
        }

        if (IPAddress.TryParse(address.Host.Trim('[', ']'), out var ip)) server.Listen(ip, address.Port, Use);
        else if (address.Host == "localhost") server.ListenLocalhost(address.Port, Use);
        else server.ListenAnyIP(address.Port, Use);
    }

    private static void ConfigureTls(HttpsConnectionAdapterOptions https, InternalOptions options)
    {
        https.ServerCertificate = InternalFiles.LoadCertificate(options);
        if (options.ClientAuthority.Length == 0) return;
        var authority = InternalFiles.LoadClientAuthority(options);
        https.ClientCertificateMode = ClientCertificateMode.RequireCertificate;
        https.OnAuthenticate = (_, tls) => tls.CertificateChainPolicy = CreatePolicy(authority);
        https.ClientCertificateValidation = (certificate, presented, _) =>
        {
            // The handshake's own result also requires the key usage of a client, which a host's certificate may lack.
            using var chain = new X509Chain { ChainPolicy = CreatePolicy(authority) };
            chain.ChainPolicy.ExtraStore.AddRange(presented?.ChainPolicy.ExtraStore ?? []);
            return chain.Build(certificate);
        };
    }

    private static X509ChainPolicy CreatePolicy(X509Certificate2 authority) => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { authority },
        // A private certificate authority publishes no revocation lists. Worker certificates are short-lived instead.
        RevocationMode = X509RevocationMode.NoCheck,
        // Otherwise, any client could make the edge request the issuer URL in its certificate.
        DisableCertificateDownloads = true,
    };
}
