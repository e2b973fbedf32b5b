using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Detects truncated images before they are stored. Some encoders omit the end marker without losing any pixel data,
/// which only a decoder can determine. An image without the marker is therefore test-converted to a thumbnail.
/// </summary>
internal sealed class TruncationCheck(IConverter converter, TimeProvider time)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly Transform Small = Transform.None with { Width = 16, Format = ImageFormat.Jpeg };

    /// <summary>Checks the source image of a job.</summary>
    /// <returns>An error if the image is truncated, or null if it is complete or the check was inconclusive.</returns>
    public async Task<Problem?> CheckAsync(string tenant, Upload upload, ImageHeader header, string? trace) =>
        EndMarker.IsMissing(upload.Source.Span, header.Format) == true
            ? await DecodeAsync(CreateOrder(tenant, upload, header, trace))
            : null;

    /// <summary>Checks an original. It can replace an only copy, so a format without a marker is decoded too.</summary>
    /// <returns>An error if the image is truncated, or null if it is complete or the check was inconclusive.</returns>
    public async Task<Problem?> CheckOriginalAsync(string tenant, Upload upload, ImageHeader header, string? trace) =>
        EndMarker.IsMissing(upload.Source.Span, header.Format) == false
            ? null
            : await DecodeAsync(CreateOrder(tenant, upload, header, trace));

    private async Task<Problem?> DecodeAsync(ConversionOrder order)
    {
        using var timeout = new CancellationTokenSource(TimeLimit, time);
        try
        {
            var outcome = await converter.ConvertAsync(order, timeout.Token);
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

    private ConversionOrder CreateOrder(string tenant, Upload upload, ImageHeader header, string? trace) => new()
    {
        Id = Guid.CreateVersion7(time.GetUtcNow()),
        Tenant = tenant,
        // Copy the bytes, because a timed-out conversion may still be reading them while the job is being stored.
        Request = new ConversionRequest(upload.Source.ToArray(), Small),
        ContentHash = System.Convert.ToHexStringLower(upload.SourceHash),
        Header = header,
        Remaining = TimeLimit,
        Trace = trace,
    };
}
