using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Millrace.Drills.Loading;

/// <summary>
/// One tenant's tus clients, whose first request is too slow or stalls. Each then resumes on another edge, and reports
/// the statuses of both requests and whether its bytes were kept.
/// </summary>
/// <param name="photo">A JPEG, which is padded to the size of each upload.</param>
internal sealed class SlowTusUploads(IReadOnlyList<Uri> edges, Caller caller, byte[] photo, TimeProvider time)
    : IDisposable
{
    /// <summary>The outcome of an upload that was interrupted, resumed and stored.</summary>
    public const string Resumed = "423, 204 and an intact original";

    private const string PatchType = "application/offset+octet-stream";
    private const int PaddingBytes = 1 << 20;
    private const int FirstBytes = 64 << 10;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly byte[] _file = [.. photo, .. new byte[PaddingBytes]];

    /// <param name="bytesPerSecond">The rate after the first 64 KiB, which is zero for a stall.</param>
    public async Task<string> UploadAsync(int bytesPerSecond, CancellationToken cancellationToken)
    {
        var path = $"tus/{Guid.CreateVersion7(time.GetUtcNow())}.jpg";
        var upload = await CreateAsync(path, cancellationToken);
        var interrupted = await SendUntilInterruptedAsync(upload, bytesPerSecond, cancellationToken);

        upload = new(edges[^1], upload.PathAndQuery);
        using var head = await SendAsync(HttpMethod.Head, upload, null, null, cancellationToken);
        if (!head.Headers.TryGetValues("Upload-Offset", out var values)) return $"HEAD got {head.StatusCode:D}";
        var offset = int.Parse(values.Single(), CultureInfo.InvariantCulture);
        if (offset < FirstBytes) return $"only {values.Single()} bytes were kept";
        using var rest = new ReadOnlyMemoryContent(_file.AsMemory(offset));
        rest.Headers.ContentType = new(PatchType);
        using var last = await SendAsync(HttpMethod.Patch, upload, ("Upload-Offset", offset), rest, cancellationToken);

        using var stored = await CallAsync(HttpMethod.Get, $"/v1/originals/{path}", null, cancellationToken);
        var isIntact = (await stored.Content.ReadAsByteArrayAsync(cancellationToken)).SequenceEqual(_file);
        return $"{interrupted}, {last.StatusCode:D} and {(isIntact ? "an" : "no")} intact original";
    }

    public void Dispose() => _http.Dispose();

    private async Task<Uri> CreateAsync(string path, CancellationToken cancellationToken)
    {
        using var body = JsonContent.Create(new { path, baseUrl = edges[0] });
        using var signed = await CallAsync(HttpMethod.Post, "/v1/originals:sign-upload", body, cancellationToken);
        var json = await signed.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(cancellationToken);
        var url = new Uri((string)json!["url"]!);
        using var created =
            await SendAsync(HttpMethod.Post, url, ("Upload-Length", _file.Length), null, cancellationToken);
        return new(url, created.EnsureSuccessStatusCode().Headers.Location!);
    }

    private async Task<string> SendUntilInterruptedAsync(
        Uri url, int bytesPerSecond, CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(url.Host, url.Port, cancellationToken);
        var stream = client.GetStream();
        var head = $"PATCH {url.PathAndQuery} HTTP/1.1\r\nHost: {url.Authority}\r\nTus-Resumable: 1.0.0\r\n"
            + FormattableString.Invariant($"Upload-Offset: 0\r\nContent-Length: {_file.Length}\r\n")
            + $"Content-Type: {PatchType}\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), cancellationToken);
        await stream.WriteAsync(_file.AsMemory(0, FirstBytes), cancellationToken);
        using var reader = new StreamReader(stream);
        var statusLine = reader.ReadLineAsync(cancellationToken).AsTask();
        for (var sent = FirstBytes; !statusLine.IsCompleted; sent += bytesPerSecond)
        {
            await stream.WriteAsync(_file.AsMemory(sent, bytesPerSecond), cancellationToken);
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
        return (await statusLine)?.Split(' ')[1] ?? "no response";
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, Uri url, (string Name, int Bytes)? header, HttpContent? body,
        CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, url) { Content = body };
        request.Headers.Add("Tus-Resumable", "1.0.0");
        if (header is var (name, bytes)) request.Headers.Add(name, bytes.ToString(CultureInfo.InvariantCulture));
        return await _http.SendAsync(request, cancellationToken);
    }

    private async Task<HttpResponseMessage> CallAsync(
        HttpMethod method, string path, HttpContent? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, new Uri(edges[0], path)) { Content = body };
        request.Headers.Authorization = new("Bearer", caller.Key);
        return await _http.SendAsync(request, cancellationToken);
    }
}
