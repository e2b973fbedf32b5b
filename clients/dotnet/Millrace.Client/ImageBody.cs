using System.Net;
using System.Net.Http.Headers;

namespace Millrace.Client;

/// <summary>An image that can be sent more than once. The caller's stream is never disposed.</summary>
internal sealed class ImageBody
{
    private readonly Stream _stream;
    private readonly long _start;

    private ImageBody(Stream stream) => (_stream, _start) = (stream, stream.Position);

    /// <summary>Buffers a stream that cannot seek, because retries and <c>Content-Length</c> need to.</summary>
    public static async Task<ImageBody> FromAsync(Stream image, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(image);
        if (image.CanSeek) return new(image);
        var buffer = new MemoryStream();
        await image.CopyToAsync(buffer, cancellationToken).ConfigureAwait(false);
        buffer.Position = 0;
        return new(buffer);
    }

    public HttpRequestMessage CreateRequest(HttpMethod method, string path) => new(method, path)
    {
        Content = new RewindingContent(_stream, _start)
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/octet-stream") },
        },
    };

    private sealed class RewindingContent(Stream source, long start) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            source.Position = start;
            return source.CopyToAsync(stream, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = source.Length - start;
            return true;
        }
    }
}
