using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Millrace.Drills.Loading;

/// <summary>One tenant's clients that upload an image slowly, stall, or do not read the result.</summary>
/// <param name="photo">A JPEG, which is padded to the size of each upload.</param>
internal sealed class SlowUploads(Uri edge, Caller caller, byte[] photo, TimeProvider time) : IDisposable
{
    private const int LargeBytes = 32 << 20;
    private const string SmallResult = "width=100";

    // The result is larger than the socket buffers.
    private const string LargeResult = "width=2400&enlarge=true&format=png";

    private readonly HttpMessageInvoker _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly byte[] _padded = [.. photo, .. new byte[LargeBytes - photo.Length]];

    /// <summary>Uploads at 20 KB per second for at least 50 seconds, and returns the outcome.</summary>
    public Task<string> SendSlowlyAsync(CancellationToken cancellationToken)
    {
        var length = Math.Max(photo.Length, 1_000_000);
        var body = new PacedContent(_padded.AsMemory(0, length), bytesPerSecond: 20_000, time);
        return ConvertAsync(SmallResult, body, Task.CompletedTask, cancellationToken);
    }

    /// <summary>Declares 32 MiB, stalls after 64 KiB, and returns the status with which the edge responds.</summary>
    public async Task<string> StallAsync(CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(edge.Host, edge.Port, cancellationToken);
        var stream = client.GetStream();
        var head = FormattableString.Invariant($"POST /v1/images:convert HTTP/1.1\r\nContent-Length: {LargeBytes}\r\n")
            + $"Host: {edge.Authority}\r\nAuthorization: Bearer {caller.Key}\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), cancellationToken);
        await stream.WriteAsync(_padded.AsMemory(0, 64 << 10), cancellationToken);
        using var reader = new StreamReader(stream);
        var statusLine = await reader.ReadLineAsync(cancellationToken);
        return statusLine?.Split(' ')[1] ?? "no response";
    }

    /// <summary>Uploads 32 MiB, reads the result only when a task has completed, and returns the outcome.</summary>
    public Task<string> ReadLateAsync(Task resume, CancellationToken cancellationToken) =>
        ConvertAsync(LargeResult, new ByteArrayContent(_padded), resume, cancellationToken);

    public void Dispose() => _http.Dispose();

    private async Task<string> ConvertAsync(
        string query, HttpContent body, Task resume, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(edge, $"/v1/images:convert?{query}"))
        {
            Content = body,
            // With this header, the handler reads an error response while it is still sending the body.
            Headers = { Authorization = new("Bearer", caller.Key), ExpectContinue = true },
        };
        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            await resume.WaitAsync(cancellationToken);
            await response.Content.CopyToAsync(Stream.Null, cancellationToken);
            return response.StatusCode.ToString("D");
        }
        catch (HttpRequestException exception)
        {
            return exception.GetBaseException().Message;
        }
    }

    private sealed class PacedContent(ReadOnlyMemory<byte> bytes, int bytesPerSecond, TimeProvider time) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            for (var sent = 0; sent < bytes.Length; sent += bytesPerSecond)
            {
                if (sent > 0) await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
                var part = bytes.Slice(sent, Math.Min(bytesPerSecond, bytes.Length - sent));
                await stream.WriteAsync(part, cancellationToken);
                await stream.FlushAsync(cancellationToken);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = bytes.Length;
            return true;
        }
    }
}
