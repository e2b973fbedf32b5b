using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using Millrace.Core.Certificates;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Internal;

/// <summary>Configures Kestrel for the internal listener.</summary>
internal static partial class InternalListener
{
    private static readonly TimeSpan KeepAlive = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Sets the limits and listens on each configured address, using TLS for HTTPS addresses.</summary>
    public static void Configure(KestrelServerOptions server, InternalOptions options, ILogger log)
    {
        server.AddServerHeader = false;
        server.Limits.MaxConcurrentConnections = options.ConnectionsMax;
        server.Limits.MaxConcurrentUpgradedConnections = options.ConnectionsMax;
        server.Limits.KeepAliveTimeout = KeepAlive;
        server.Limits.RequestHeadersTimeout = HeadersTimeout;
        server.Limits.MaxRequestBodySize = ResultBodyMax(options);
        foreach (var address in InternalFiles.ParseAddresses(options)) Listen(server, address, options, log);
    }

    /// <summary>
    /// Returns the maximum size of a result request body in bytes, including the reply header and text.
    /// </summary>
    public static long ResultBodyMax(InternalOptions options) =>
        KernelFrames.ReplyHeaderBytes + KernelFrames.TextBytesMax + options.ResultBytesMax;

    private static void Listen(
        KestrelServerOptions server, BindingAddress address, InternalOptions options, ILogger log)
    {
        void Use(ListenOptions listen)
        {
            listen.Protocols = HttpProtocols.Http1;
            if (InternalFiles.IsSecure(address)) listen.UseHttps(https => ConfigureTls(https, options, log));
        }

        if (IPAddress.TryParse(address.Host.Trim('[', ']'), out var ip)) server.Listen(ip, address.Port, Use);
        else if (address.Host == "localhost") server.ListenLocalhost(address.Port, Use);
        else server.ListenAnyIP(address.Port, Use);
    }

    private static void ConfigureTls(HttpsConnectionAdapterOptions https, InternalOptions options, ILogger log)
    {
        var own = CertificateFiles.LoadChain(options.Certificate, options.CertificateKey);
        https.ServerCertificate = own.TargetCertificate;
        https.ServerCertificateChain = [.. own.IntermediateCertificates];
        if (options.ClientAuthority.Length == 0) return;
        var authorities = CertificateFiles.LoadAuthorities(options.ClientAuthority);
        https.ClientCertificateMode = ClientCertificateMode.RequireCertificate;
        https.OnAuthenticate = (_, tls) =>
        {
            tls.CertificateChainPolicy = authorities.Clone();

            // A resumed session is verified again, but lacks the worker's intermediate authorities.
            tls.AllowTlsResume = false;
        };
        https.ClientCertificateValidation = (certificate, presented, _) =>
        {
            // The handshake's own result also requires the key usage of a client, which a host's certificate may lack.
            var error = PeerCertificates.FindError(certificate, presented, authorities);
            if (error is not null) LogRejected(log, error.ReplaceLineEndings(" "));
            return error is null;
        };
    }

    [LoggerMessage(3038, LogLevel.Warning,
        "{Reason} Add its root authority to Edge:Internal:ClientAuthority, and its intermediate authorities to the "
        + "worker's certificate file.")]
    private static partial void LogRejected(ILogger log, string reason);
}
