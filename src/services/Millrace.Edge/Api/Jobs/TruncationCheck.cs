using System.Buffers.Binary;
using Millrace.Core.Jobs;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Finds images that end early before jobs are made of them. Some programs leave out the end mark and no pixels, which
/// only a decoder can tell: so an image without one is made very small once.
/// </summary>
internal sealed class TruncationCheck(IConverter converter, TimeProvider time)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly Transform Small = Transform.None with { Width = 16, Format = OutputFormat.Jpeg };

    /// <summary>Looks at a draft's source.</summary>
    /// <returns>Why it is refused; null when it is whole, or that cannot be found out now.</returns>
    public async Task<Problem?> CheckAsync(JobDraft draft)
    {
        if (!MayBeCut(draft.Source) || draft.Transforms.Any(KeepsDamaged)) return null;
        using var timeout = new CancellationTokenSource(TimeLimit, time);
        try
        {
            var outcome = await converter.ConvertAsync(OrderOf(draft), timeout.Token);
            outcome.Image?.Dispose();
            return outcome.Failure == ConversionFailure.Damaged
                ? Problem.Of(ProblemKinds.Of(ConversionFailure.Damaged), outcome.Reason)
                : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private ConversionOrder OrderOf(JobDraft draft) => new()
    {
        Id = Guid.CreateVersion7(time.GetUtcNow()),
        Tenant = draft.Tenant,
        // A copy: one that is given up may still be read while the job is stored.
        Request = new ConversionRequest(draft.Source.Bytes.ToArray(), Small),
        ContentHash = draft.Source.ContentHash,
        Header = draft.Source.Header,
        Remaining = TimeLimit,
        Trace = draft.Trace,
    };

    private static bool KeepsDamaged(JobTransform transform) =>
        TransformText.Read(transform.Transform).Transform is { KeepsDamaged: true };

    // The end mark of a thumbnail stands before the pixels.
    private static bool HasNoEnd(ReadOnlySpan<byte> jpeg)
    {
        ReadOnlySpan<byte> end = [0xFF, 0xD9];
        ReadOnlySpan<byte> scan = [0xFF, 0xDA];
        return jpeg.LastIndexOf(end) < jpeg.LastIndexOf(scan);
    }

    private static bool MayBeCut(DraftImage source)
    {
        var bytes = source.Bytes.Span;
        return source.Header.Format switch
        {
            ImageFormat.Jpeg => HasNoEnd(bytes),
            ImageFormat.Png => bytes.LastIndexOf("IEND"u8) < 0,
            ImageFormat.Webp => BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]) + 8L > bytes.Length,
            _ => false,
        };
    }
}
