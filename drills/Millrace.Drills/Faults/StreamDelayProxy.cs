using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Millrace.Drills.Faults;

/// <summary>
/// A TCP proxy that delays what a broker sends to the readers of the poison stream. A connection that has just
/// published a strike is not delayed, so the worker that saw a crash learns of the strike before everyone else.
/// </summary>
internal sealed class StreamDelayProxy : IAsyncDisposable
{
    private const int BufferBytes = 16 * 1024;
    private const int ChunksMax = 1024;

    private readonly TcpListener _listener;
    private readonly IPEndPoint _broker;
    private readonly TimeSpan _delay;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private int _delayedStrikes;

    public StreamDelayProxy(IPAddress address, IPEndPoint broker, TimeSpan delay, TimeProvider time)
    {
        (_listener, _broker, _delay, _time) = (new TcpListener(address, 0), broker, delay, time);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>The number of delayed deliveries that contained a strike.</summary>
    public int DelayedStrikes => Volatile.Read(ref _delayedStrikes);

    /// <summary>Closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        var relays = new List<Task>();
        try
        {
            while (true) relays.Add(RelayAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(relays).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // The connection ends as soon as either direction ends or fails.
    private async Task RelayAsync(TcpClient accepted)
    {
        using var client = accepted;
        using var broker = new TcpClient();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        await broker.ConnectAsync(_broker, ended.Token);
        (client.NoDelay, broker.NoDelay) = (true, true);
        var publishedAt = 0L;
        Task[] directions =
        [
            CopyAsync(client.GetStream(), broker.GetStream(), GetPublishDelay, ended.Token),
            CopyAsync(broker.GetStream(), client.GetStream(), GetDeliveryDelay, ended.Token),
        ];
        await Task.WhenAny(directions);
        await ended.CancelAsync();
        await Task.WhenAll(directions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        TimeSpan GetPublishDelay(bool hasStrike)
        {
            if (hasStrike) Volatile.Write(ref publishedAt, _time.GetTimestamp());
            return TimeSpan.Zero;
        }

        TimeSpan GetDeliveryDelay(bool hasStrike)
        {
            if (_time.GetElapsedTime(Volatile.Read(ref publishedAt)) < _delay) return TimeSpan.Zero;
            if (hasStrike) Interlocked.Increment(ref _delayedStrikes);
            return _delay;
        }
    }

    private async Task CopyAsync(Stream from, Stream to, Func<bool, TimeSpan> getDelay, CancellationToken ended)
    {
        var chunks = Channel.CreateBounded<(byte[] Bytes, Task Due)>(ChunksMax);
        await await Task.WhenAny(ReadAsync(), WriteAsync());

        async Task ReadAsync()
        {
            var buffer = new byte[BufferBytes];
            while (await from.ReadAsync(buffer, ended) is > 0 and var length)
            {
                var bytes = buffer[..length];
                var delay = getDelay(bytes.AsSpan().IndexOf("\"kind\":\"strike\""u8) >= 0);
                await chunks.Writer.WriteAsync((bytes, Task.Delay(delay, _time, ended)), ended);
            }
        }

        async Task WriteAsync()
        {
            await foreach (var (bytes, due) in chunks.Reader.ReadAllAsync(ended))
            {
                await due;
                await to.WriteAsync(bytes, ended);
            }
        }
    }
}
