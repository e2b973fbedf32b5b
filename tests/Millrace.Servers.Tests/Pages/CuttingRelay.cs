using System.Net;
using System.Net.Sockets;

namespace Millrace.Servers.Tests.Pages;

/// <summary>Relays TCP connections at the speed of a mobile network, and cuts them at certain byte counts.</summary>
internal sealed class CuttingRelay : IDisposable
{
    private const int ChunkBytes = 16 * 1024;

    private static readonly TimeSpan ChunkDuration = TimeSpan.FromMilliseconds(8);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly long[] _cutAt;
    private long _sentBytes;
    private int _cuts;

    public CuttingRelay(Uri target, params long[] cutAt)
    {
        _cutAt = cutAt;
        _listener.Start();
        _ = AcceptAsync(target);
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>The bytes that all clients have sent, including headers.</summary>
    public long SentBytes => Volatile.Read(ref _sentBytes);

    public int Cuts => Volatile.Read(ref _cuts);

    public void Dispose() => _listener.Dispose();

    // This method and the relays end with an exception when their sockets are closed.
    private async Task AcceptAsync(Uri target)
    {
        while (true) _ = RelayAsync(await _listener.AcceptTcpClientAsync(), target);
    }

    private async Task RelayAsync(TcpClient accepted, Uri target)
    {
        using var client = accepted;
        using var server = new TcpClient(target.Host, target.Port) { SendBufferSize = ChunkBytes };
        await Task.WhenAny(
            server.GetStream().CopyToAsync(client.GetStream()), UploadAsync(client.GetStream(), server.GetStream()));
    }

    private async Task UploadAsync(Stream from, Stream to)
    {
        var chunk = new byte[ChunkBytes];
        while (await from.ReadAsync(chunk) is > 0 and var read)
        {
            var total = Interlocked.Add(ref _sentBytes, read);
            if (Array.Exists(_cutAt, position => total - read < position && position <= total))
            {
                Interlocked.Increment(ref _cuts);
                return;
            }
            await to.WriteAsync(chunk.AsMemory(0, read));
            await Task.Delay(ChunkDuration, TimeProvider.System);
        }
    }
}
