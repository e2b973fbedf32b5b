using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Millrace.Drills.Loading;

/// <summary>
/// Clients that hold edge connections for as long as possible. They send nothing, one header per second, or ten body
/// bytes per second, and reconnect when they are disconnected.
/// </summary>
/// <param name="key">The API key for the requests with slow bodies.</param>
internal sealed class SlowClients(IReadOnlyList<Uri> edges, string key, TimeProvider time)
{
    private const string Line = "POST /v1/images:convert?width=100 HTTP/1.1\r\nHost: edge\r\n";
    private const int BodyBytes = 100_000;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private int _closed;
    private int _open;

    /// <summary>Number of connections that the edges have closed.</summary>
    public int Closed => Volatile.Read(ref _closed);

    /// <summary>Number of open connections.</summary>
    public int Open => Volatile.Read(ref _open);

    /// <summary>Keeps the given number of connections of each kind open to each edge until canceled.</summary>
    public Task RunAsync(int ofEachKind, CancellationToken stop)
    {
        var head = string.Create(
            CultureInfo.InvariantCulture, $"{Line}Authorization: Bearer {key}\r\nContent-Length: {BodyBytes}\r\n\r\n");
        (string First, string Then)[] kinds = [("", ""), (Line, "X-Slow: 1\r\n"), (head, "0123456789")];
        return Task.WhenAll(
            from edge in edges
            from kind in kinds
            from number in Enumerable.Range(0, ofEachKind)
            select HoldAsync(edge, kind.First, kind.Then, stop));
    }

    private async Task HoldAsync(Uri edge, string first, string then, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await OnceAsync(edge, Encoding.ASCII.GetBytes(first), Encoding.ASCII.GetBytes(then), stop);
            }
            catch (Exception exception) when (exception is SocketException or IOException)
            {
                // The edge closed the connection, as expected.
            }
            catch (OperationCanceledException)
            {
                return;
            }
            Interlocked.Increment(ref _closed);
            await PauseAsync(stop);
        }
    }

    private async Task PauseAsync(CancellationToken stop)
    {
        try
        {
            await Task.Delay(Interval, time, stop);
        }
        catch (OperationCanceledException)
        {
            // The caller's loop checks for cancellation.
        }
    }

    private async Task OnceAsync(Uri edge, byte[] first, byte[] then, CancellationToken stop)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(edge.Host, edge.Port, stop);
        Interlocked.Increment(ref _open);
        try
        {
            var stream = client.GetStream();
            await stream.WriteAsync(first, stop);
            var answer = ReadToEndAsync(stream, stop);
            while (await Task.WhenAny(answer, Task.Delay(Interval, time, stop)) != answer)
                await stream.WriteAsync(then, stop);
            await answer;
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    // The edge may respond before it closes the connection, so read until the end of the stream.
    private static async Task ReadToEndAsync(NetworkStream stream, CancellationToken stop)
    {
        var buffer = new byte[1024];
        while (await stream.ReadAsync(buffer, stop) > 0)
        {
        }
    }
}
