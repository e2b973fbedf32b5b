using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>A TLS-terminating proxy in front of a plaintext node. The proxy requires a client certificate.</summary>
internal sealed class TlsProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly int _port;
    private readonly Task _accepting;

    public TlsProxy(int port)
    {
        _port = port;
        _listener.Start();
        _accepting = AcceptAsync(Authority.CreateContext("broker.test"));
    }

    public TestAuthority Authority { get; } = new();

    public Uri Address => new($"amqps://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Stop();
        await _accepting;
        Authority.Dispose();
    }

    private async Task AcceptAsync(SslStreamCertificateContext certificate)
    {
        var open = new List<Task>();
        try
        {
            while (true) open.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stop.Token), certificate));
        }
        catch (Exception exception) when (exception is OperationCanceledException or SocketException)
        {
            await Task.WhenAll(open);
        }
    }

    private async Task ServeAsync(TcpClient client, SslStreamCertificateContext certificate)
    {
        using var inner = new TcpClient();
        await using var outer = new SslStream(client.GetStream());
        try
        {
            await outer.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = certificate,
                    ClientCertificateRequired = true,
                    // .NET verifies the client of a resumed session again, but without its intermediate authorities.
                    AllowTlsResume = false,
                    CertificateChainPolicy = Authority.CreatePolicy(),
                },
                _stop.Token);
            await inner.ConnectAsync(IPAddress.Loopback, _port, _stop.Token);
            var plain = inner.GetStream();
            await Task.WhenAny(plain.CopyToAsync(outer, _stop.Token), outer.CopyToAsync(plain, _stop.Token));
        }
        catch (Exception exception) when (exception
            is AuthenticationException or IOException or SocketException or OperationCanceledException)
        {
            // The client observes the failure as a closed connection.
        }
        client.Dispose();
    }
}
