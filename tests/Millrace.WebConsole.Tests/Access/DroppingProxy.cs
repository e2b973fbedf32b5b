using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>Relays TCP connections, and drops all of them for three seconds after it has uploaded some bytes.</summary>
internal sealed class DroppingProxy : IDisposable
{
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(3);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<TcpClient> _clients = [];
    private long _remaining;
    private long _droppedAt;

    public DroppingProxy(Uri target, long bytes = long.MaxValue)
    {
        _remaining = bytes;
        _listener.Start();
        Url = new UriBuilder(target) { Port = ((IPEndPoint)_listener.LocalEndpoint).Port }.Uri;
        _ = AcceptAsync(target);
    }

    public Uri Url { get; }

    public bool HasDropped => _droppedAt != 0;

    public void Dispose()
    {
        _listener.Dispose();
        Drop();
    }

    public void Drop()
    {
        _droppedAt = TimeProvider.System.GetTimestamp();
        while (_clients.TryTake(out var client)) client.Dispose();
    }

    // This method and the relays end with an exception when their sockets are closed.
    private async Task AcceptAsync(Uri target)
    {
        while (true) _ = RelayAsync(await _listener.AcceptTcpClientAsync(), target);
    }

    private async Task RelayAsync(TcpClient client, Uri target)
    {
        using var browser = client;
        if (HasDropped && TimeProvider.System.GetElapsedTime(_droppedAt) < Outage) return;
        _clients.Add(browser);
        using var server = new TcpClient(target.Host, target.Port);
        await Task.WhenAny(
            server.GetStream().CopyToAsync(browser.GetStream()), UploadAsync(browser.GetStream(), server.GetStream()));
    }

    private async Task UploadAsync(Stream from, Stream to)
    {
        var buffer = new byte[16_384];
        while (await from.ReadAsync(buffer) is > 0 and var read)
        {
            await to.WriteAsync(buffer.AsMemory(0, read));
            if (Interlocked.Add(ref _remaining, -read) is <= 0 and var left && left + read > 0) Drop();
        }
    }
}
