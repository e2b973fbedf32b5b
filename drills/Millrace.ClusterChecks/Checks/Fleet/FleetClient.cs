using System.Collections.Concurrent;
using System.Net;
using Millrace.Harness.Load;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>
/// Uploads images to the edges in rotation and records every request. Each request has a different image hash and
/// comes from the next tenant. Thread-safe.
/// </summary>
internal sealed class FleetClient(string root, string[] keys) : IDisposable
{
    /// <summary>The size of every source image.</summary>
    public const int SourceBytes = 256_000;

    private readonly byte[] _image = ReadImage(root);
    private readonly ConcurrentQueue<FleetRequest> _requests = new();
    private readonly ApiClient _client = new();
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
        var error = await _client.SendAsync(message, keys[serial % keys.Length], cancellationToken) switch
        {
            { Status: 200, Body: var body } => StandInKernel.IsResultOf(serial, body) ? null : "wrong result",
            { Status: 0, Code: not Reply.TimedOut } => FleetRequest.Disconnected,
            var reply => reply.ToString(),
        };
        var request = new FleetRequest(serial, edge, new Interval(start, Interval.Now), error);
        _requests.Enqueue(request);
        return request;
    }

    public void Dispose() => _client.Dispose();

    // Bytes after the end of a JPEG are ignored, so the photo can be padded to the exact size.
    private static byte[] ReadImage(string root)
    {
        var image = new byte[SourceBytes - StandInKernel.OrderBytes];
        File.ReadAllBytes(Path.Combine(root, "tests/corpus/p06-picture1a.jpg")).CopyTo(image, 0);
        return image;
    }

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
