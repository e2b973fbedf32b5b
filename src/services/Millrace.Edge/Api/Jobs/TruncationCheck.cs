using System.Buffers.Binary;
using Millrace.Core.Jobs;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Detects truncated images before they are stored. Some encoders omit the end marker without losing any pixel data,
/// which only a decoder can determine. An image without the marker is therefore test-converted to a thumbnail.
/// </summary>
internal sealed class TruncationCheck(IConverter converter, TimeProvider time)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly Transform Small = Transform.None with { Width = 16, Format = ImageFormat.Jpeg };

    /// <summary>Checks the source image of a draft.</summary>
    /// <returns>An error if the image is truncated, or null if it is complete or the check was inconclusive.</returns>
    public async Task<Problem?> CheckAsync(JobDraft draft) =>
        draft.Transforms.Any(KeepsDamaged) || LacksEnd(draft.Source) != true
            ? null
            : await DecodeAsync(draft.Tenant, draft.Source, draft.Trace);

    /// <summary>Checks an original. It can replace an only copy, so a format without a marker is decoded too.</summary>
    /// <returns>An error if the image is truncated, or null if it is complete or the check was inconclusive.</returns>
    public async Task<Problem?> CheckOriginalAsync(string tenant, DraftImage source, string? trace) =>
        LacksEnd(source) == false ? null : await DecodeAsync(tenant, source, trace);

    private async Task<Problem?> DecodeAsync(string tenant, DraftImage source, string? trace)
    {
        using var timeout = new CancellationTokenSource(TimeLimit, time);
        try
        {
            var outcome = await converter.ConvertAsync(CreateOrder(tenant, source, trace), timeout.Token);
            outcome.Image?.Dispose();
            return outcome.Failure == ConversionFailure.Damaged
                ? Problem.Create(ProblemKinds.FromFailure(ConversionFailure.Damaged), outcome.Reason)
                : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private ConversionOrder CreateOrder(string tenant, DraftImage source, string? trace) => new()
    {
        Id = Guid.CreateVersion7(time.GetUtcNow()),
        Tenant = tenant,
        // Copy the bytes, because a timed-out conversion may still be reading them while the job is being stored.
        Request = new ConversionRequest(source.Bytes.ToArray(), Small),
        ContentHash = source.ContentHash,
        Header = source.Header,
        Remaining = TimeLimit,
        Trace = trace,
    };

    private static bool KeepsDamaged(JobTransform transform) =>
        TransformParser.Parse(transform.Transform).Transform is { KeepsDamaged: true };

    // An embedded thumbnail has its own end marker, so only a marker after the last scan counts.
    private static bool LacksEndMarker(ReadOnlySpan<byte> jpeg)
    {
        ReadOnlySpan<byte> end = [0xFF, 0xD9];
        ReadOnlySpan<byte> scan = [0xFF, 0xDA];
        return jpeg.LastIndexOf(end) < jpeg.LastIndexOf(scan);
    }

    // Returns null if only a decoder can tell.
    private static bool? LacksEnd(DraftImage source)
    {
        var bytes = source.Bytes.Span;
        return source.Header.Format switch
        {
            ImageFormat.Jpeg => LacksEndMarker(bytes),
            ImageFormat.Png => bytes.LastIndexOf("IEND"u8) < 0,
            ImageFormat.Webp => BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]) + 8L > bytes.Length,
            ImageFormat.Heic or ImageFormat.Avif => !HeifItems.IsComplete(bytes),
            _ => null,
        };
    }
}
