using System.Security.Cryptography;
using Millrace.Core.Certificates;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>The address, credentials and TLS settings of one RabbitMQ node.</summary>
internal sealed class NodeAddress(Uri node, RabbitQueueOptions options)
{
    private const int PlainPort = 5672;
    private const int TlsPort = 5671;

    private bool IsTls => node.Scheme == "amqps";

    /// <summary>The node's <c>host:port</c>, used in logs, metrics and status messages.</summary>
    public string Name { get; } = $"{node.Host}:{GetPort(node)}";

    /// <summary>
    /// Opens a connection with automatic recovery disabled. Callers handle a lost connection by switching to another
    /// node.
    /// </summary>
    /// <param name="purpose">The client-provided connection name, shown in the broker's connection list.</param>
    public Task<IConnection> ConnectAsync(string purpose, CancellationToken cancellationToken)
    {
        var factory = new ConnectionFactory
        {
            AutomaticRecoveryEnabled = false,
            TopologyRecoveryEnabled = false,
            UserName = ReadSecret(options.UserFile, RabbitQueueOptions.UserVariable),
            Password = ReadSecret(options.PasswordFile, RabbitQueueOptions.PasswordVariable),
            VirtualHost = options.VirtualHost,
            RequestedHeartbeat = options.Heartbeat,
            RequestedConnectionTimeout = options.ConnectTimeout,
            HandshakeContinuationTimeout = options.ConnectTimeout,
            ContinuationTimeout = options.CallTimeout,
            SocketReadTimeout = options.CallTimeout,
            SocketWriteTimeout = options.CallTimeout,
        };
        var endpoint = new AmqpTcpEndpoint(node.Host, GetPort(node), IsTls ? CreateTlsOptions() : new SslOption());
        return factory.CreateConnectionAsync([endpoint], purpose, cancellationToken);
    }

    private static int GetPort(Uri node) => node switch
    {
        { Port: > 0 } => node.Port,
        { Scheme: "amqps" } => TlsPort,
        _ => PlainPort,
    };

    private static string ReadSecret(string? file, string variable)
    {
        if (file is not null) return File.ReadAllText(file).Trim();
        return Environment.GetEnvironmentVariable(variable)
            ?? throw new IOException(
                $"RabbitMQ credentials are missing. Configure a credentials file or set the variable {variable}.");
    }

    private SslOption CreateTlsOptions()
    {
        var tls = new SslOption { Enabled = true, ServerName = options.ServerName ?? node.Host };
        if (options.ClientCertificateFile is { } certificate)
            tls.ClientCertificateContext = CertificateFiles.LoadChain(certificate, options.ClientKeyFile);
        var authorities = options.CaFile is null ? null : CertificateFiles.LoadAuthorities(options.CaFile);
        tls.CertificateValidationCallback = PeerCertificates.CreateServerCheck(authorities);
        return tls;
    }

    /// <summary>Describes a connection failure for the operator. The text never contains secrets.</summary>
    public static string DescribeFailure(Exception exception)
    {
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is RabbitMQ.Client.Exceptions.PossibleAuthenticationFailureException)
                return "the node rejected the user name or password";
            if (cause is System.Security.Authentication.AuthenticationException)
                return $"the TLS handshake failed: {cause.GetBaseException().Message}";
            if (cause is CryptographicException) return $"a certificate file cannot be read: {cause.Message}";
            if (cause is OperationCanceledException or TimeoutException) return "the node did not respond in time";
            if (cause.InnerException is null && cause is not AggregateException) return cause.Message;
            if (cause is AggregateException { InnerExceptions: [var first, ..] }) return DescribeFailure(first);
        }
        return exception.Message;
    }
}
