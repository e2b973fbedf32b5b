using System.Net.Sockets;
using System.Text;

namespace Millrace.Drills.Loading;

/// <summary>
/// One tenant's clients that download large files with <c>raw:1</c> at 64 KiB per second, which is above the edge's
/// minimum data rate. A client whose download fails or ends starts again after a pause.
/// </summary>
internal sealed class SlowReaders(Uri edge, Caller caller, TimeProvider time)
{
    private const int BytesPerRead = 16 * 1024;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // Each download starts with the edge fetching the whole file. If the fetches coincided, the drill would measure
    // the CPU time of those transfers instead of the effect of slow reading.
    private static readonly TimeSpan StartInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private int _downloading;

    /// <summary>Number of clients that are receiving a successful response.</summary>
    public int Downloading => Volatile.Read(ref _downloading);

    /// <summary>Runs the clients until canceled. Each client downloads a different file.</summary>
    /// <param name="directory">The source URL that contains the files.</param>
    public Task RunAsync(string directory, int count, CancellationToken stop) => Task.WhenAll(
        Enumerable.Range(0, count).Select(
            number => RepeatAsync(
                FormattableString.Invariant($"{directory}/{number}.bin"), number * StartInterval, stop)));

    private async Task RepeatAsync(string source, TimeSpan firstDelay, CancellationToken stop)
    {
        for (var delay = firstDelay; !stop.IsCancellationRequested; delay = RetryDelay)
        {
            try
            {
                await Task.Delay(delay, time, stop);
                await DownloadAsync(source, stop);
            }
            catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
            {
                // The edge closed the connection, or the drill stopped the clients.
            }
        }
    }

    private async Task DownloadAsync(string source, CancellationToken stop)
    {
        // A small receive buffer keeps the operating system from accepting the file on the client's behalf.
        using var client = new TcpClient { ReceiveBufferSize = BytesPerRead };
        await client.ConnectAsync(edge.Host, edge.Port, stop);
        var stream = client.GetStream();
        var request = $"GET /t/{caller.Tenant}/files/unsafe/raw:1/plain/{source} HTTP/1.1\r\n"
            + $"Host: {edge.Authority}\r\nConnection: close\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request), stop);
        var buffer = new byte[BytesPerRead];
        await stream.ReadAtLeastAsync(buffer, "HTTP/1.1 200"u8.Length, cancellationToken: stop);
        if (!buffer.AsSpan().StartsWith("HTTP/1.1 200"u8)) return;
        Interlocked.Increment(ref _downloading);
        try
        {
            while (await stream.ReadAsync(buffer, stop) > 0) await Task.Delay(Interval, time, stop);
        }
        finally
        {
            Interlocked.Decrement(ref _downloading);
        }
    }
}
