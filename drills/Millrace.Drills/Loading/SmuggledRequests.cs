using System.Net.Sockets;
using System.Text;

namespace Millrace.Drills.Loading;

/// <summary>
/// Requests with an ambiguous length, each containing a second, hidden request. A server that responds to both allows
/// the hidden request to bypass a proxy. A Content-Length with a plus sign is not included, because Kestrel 10 parses
/// it as a number before the application can inspect it.
/// </summary>
internal static class SmuggledRequests
{
    private const string KeyMark = "KEY";
    private const string Line =
        $"POST /v1/images:convert?width=100 HTTP/1.1\r\nHost: edge\r\nAuthorization: Bearer {KeyMark}\r\n";

    private const string Hidden = "GET /v1/service HTTP/1.1\r\nHost: edge\r\n\r\n";
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The name and raw text of each request.</summary>
    public static IReadOnlyList<(string Name, string Text)> All { get; } =
    [
        ("length and chunks", $"{Line}Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n{Hidden}"),
        ("chunks and length", $"{Line}Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n{Hidden}"),
        ("two lengths", $"{Line}Content-Length: 0\r\nContent-Length: {Hidden.Length}\r\n\r\n{Hidden}"),
        ("non-decimal length", $"{Line}Content-Length: 0x0\r\n\r\n{Hidden}"),
        ("a list of lengths", $"{Line}Content-Length: 0, {Hidden.Length}\r\n\r\n{Hidden}"),
        ("unknown transfer encoding", $"{Line}Transfer-Encoding: xchunked\r\n\r\n0\r\n\r\n{Hidden}"),
        ("two transfer encodings", $"{Line}Transfer-Encoding: chunked, identity\r\n\r\n0\r\n\r\n{Hidden}"),
        ("a space before the colon", $"{Line}Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n{Hidden}"),
        ("a folded header", $"{Line}Transfer-Encoding:\r\n chunked\r\n\r\n0\r\n\r\n{Hidden}"),
        ("negative chunk size", $"{Line}Transfer-Encoding: chunked\r\n\r\n-1\r\n\r\n{Hidden}"),
    ];

    /// <summary>Sends a request and reads until the edge closes the connection, for at most 15 s.</summary>
    /// <param name="text">One of the requests in <see cref="All"/>.</param>
    /// <returns>The status code of each response.</returns>
    public static async Task<IReadOnlyList<string>> SendAsync(
        Uri edge, string key, string text, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ReadTimeout);
        using var client = new TcpClient();
        await client.ConnectAsync(edge.Host, edge.Port, limit.Token);
        var stream = client.GetStream();
        var bytes = Encoding.ASCII.GetBytes(text.Replace(KeyMark, key, StringComparison.Ordinal));
        await stream.WriteAsync(bytes, limit.Token);
        var (buffer, said) = (new byte[4096], new StringBuilder());
        try
        {
            while (await stream.ReadAsync(buffer, limit.Token) is > 0 and var read)
                said.Append(Encoding.Latin1.GetString(buffer, 0, read));
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
        const string version = "HTTP/1.1 ";
        return [.. said.ToString().Split(version).Skip(1).Select(answer => answer.Split(' ', '\r')[0])];
    }
}
