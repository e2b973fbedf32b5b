using System.Buffers;
using System.Globalization;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Formats;

namespace Millrace.Worker.Edges;

/// <summary>
/// Reads the source image and watermark from an edge's response into one pooled buffer, using the lengths in the
/// response headers.
/// </summary>
internal static class SourceResponseReader
{
    /// <summary>Reads the response to a successful fetch.</summary>
    /// <exception cref="IOException">
    /// The body is truncated, or the length headers are missing or exceed the image size limit.
    /// </exception>
    public static async Task<ClaimResult> ReadAsync(
        HttpResponseMessage response, ImageLimits limits, CancellationToken cancellationToken)
    {
        var total = response.Content.Headers.ContentLength;
        var source = ReadIntegerHeader(response, WorkerProtocolHttp.SourceBytes);
        var remaining = ReadIntegerHeader(response, WorkerProtocolHttp.RemainingMs);
        var watermark = total - source;
        if (source > limits.BytesMax || watermark > limits.BytesMax)
            throw new IOException("The image exceeds this worker's Limits:BytesMax. Set it to the edges' value.");
        var isSound = remaining is not null && source >= 0 && watermark >= 0;
        if (!isSound)
        {
            throw new IOException(
                "The edge's response does not have valid headers for the image size and the remaining time.");
        }
        return await ReadAsync(
            response, (int)source!, (int)watermark!, TimeSpan.FromMilliseconds(remaining!.Value), cancellationToken);
    }

    private static async Task<ClaimResult> ReadAsync(
        HttpResponseMessage response, int source, int watermark, TimeSpan remaining,
        CancellationToken cancellationToken)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(source + watermark);
        try
        {
            await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            await body.ReadExactlyAsync(buffer.AsMemory(0, source + watermark), cancellationToken);
        }
        catch
        {
            ArrayPool<byte>.Shared.Return(buffer);
            throw;
        }
        return new ClaimResult(
            ClaimStatus.Granted, buffer.AsMemory(0, source), buffer.AsMemory(source, watermark), remaining,
            () => ArrayPool<byte>.Shared.Return(buffer));
    }

    private static int? ReadIntegerHeader(HttpResponseMessage response, string header) =>
        response.Headers.TryGetValues(header, out var values)
        && int.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
}
