using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>
/// Uploads images to the edges in rotation and records every request. Each request has a different image hash and
/// comes from the next tenant. Thread-safe.
/// </summary>
internal sealed partial class FleetClient(string root, string[] keys) : IDisposable
{
    /// <summary>The size of every source image.</summary>
    public const int SourceBytes = 256_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(35);

    private readonly byte[] _image = ReadImage(root);
    private readonly ConcurrentQueue<FleetRequest> _requests = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        Timeout = Timeout,
    };

    private long _serial;

    /// <summary>The edges that receive new requests.</summary>
    public IReadOnlyList<Uri> Edges { get; set; } = [];

    /// <summary>The requests that have ended.</summary>
    public IReadOnlyList<FleetRequest> Requests => [.. _requests];

    /// <summary>Sends one request, for which a kernel sleeps for the given time.</summary>
    public async Task<FleetRequest> SendAsync(TimeSpan sleep, CancellationToken cancellationToken)
    {
        var (serial, edges, start) = (Interlocked.Increment(ref _serial), Edges, Interval.Now);
        var edge = edges[(int)(serial % edges.Count)];
        using var message = new HttpRequestMessage(HttpMethod.Post, new Uri(edge, "/v1/images:convert?width=300"));
        message.Content = new SourceContent(_image, StandInKernel.CreateOrder(serial, sleep));
        message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", keys[serial % keys.Length]);
        var error = await GetErrorAsync(message, serial, cancellationToken);
        var request = new FleetRequest(serial, edge, new Interval(start, Interval.Now), error);
        _requests.Enqueue(request);
        return request;
    }

    public void Dispose() => _http.Dispose();

    private async Task<string?> GetErrorAsync(
        HttpRequestMessage message, long serial, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await _http.SendAsync(message, cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                var problem = await response.Content.ReadAsStringAsync(cancellationToken);
                return $"{(int)response.StatusCode} {ProblemCode().Match(problem).Value}";
            }
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return StandInKernel.IsResultOf(serial, body) ? null : "wrong result";
        }
        catch (HttpRequestException)
        {
            return FleetRequest.Disconnected;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "timeout";
        }
    }

    // Bytes after the end of a JPEG are ignored, so the photo can be padded to the exact size.
    private static byte[] ReadImage(string root)
    {
        var image = new byte[SourceBytes - StandInKernel.OrderBytes];
        File.ReadAllBytes(Path.Combine(root, "tests/corpus/p06-picture1a.jpg")).CopyTo(image, 0);
        return image;
    }

    [GeneratedRegex("(?<=urn:millrace:problem:)[a-z-]+")]
    private static partial Regex ProblemCode();

    // Sends the shared image without copying it.
    private sealed class SourceContent(byte[] image, byte[] order) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(image);
            await stream.WriteAsync(order);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = SourceBytes;
            return true;
        }
    }
}

/// <summary>One request, as seen by the client.</summary>
/// <param name="Error">The status and problem code or the kind of failure, or null for a correct result.</param>
internal sealed record FleetRequest(long Serial, Uri Edge, Interval Open, string? Error)
{
    /// <summary>The error of a request whose connection failed.</summary>
    public const string Disconnected = "disconnected";
}
