using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>Probes a fetched source, and converts it through the same stage as an uploaded image.</summary>
internal sealed class ImageProcessor(
    AdmissionQueue admission, ConversionStage conversion, IOptions<ConvertOptions> options, TimeProvider time)
{
    /// <summary>Reads the image header, and checks the source and the watermark against the limits.</summary>
    /// <returns>The header, which is null if the file is not an image, and the error, if any.</returns>
    public static (ImageHeader? Header, Problem? Problem) Probe(ImageRequest request, SourceFetchResult.Fetched fetched)
    {
        var source = fetched.Upload.Source.Span;
        var header = ReadHeader(source);
        if (CheckHash(request.Url, header, source) is { } mismatch) return (header, mismatch);
        if (request.Url.IsRaw) return (header, null);
        if (header is null && fetched.IsRedirectedToPage) return (null, SourceProblems.RedirectedToPage());
        var limits = header is null ? request.Limits : request.Url.Limits.Restrict(request.Owner.Limits, header);
        var check = SourceCheck.Check(source, CountFrames(request, header), limits);
        return check.Failure is { } failure
            ? (header, Problem.Create(ProblemKinds.FromFailure(failure), check.Reason))
            : (header, CheckDialect(request.Url, header!) ?? CheckWatermark(request, limits));
    }

    /// <summary>Waits for admission and converts the image. The caller must dispose the image.</summary>
    public async Task<ConversionStageResult> ConvertAsync(
        ImageWork work, Upload upload, ImageHeader header, CancellationToken abandoned)
    {
        var request = work.Request;
        if (PlanErrors.CheckBudget(request.Owner.Caller, time) is { } exceeded) return new(null, exceeded);
        var call = request.WithSource(request.CreateContext(work.Identity), header, upload.Source.Length);
        if (request.Watermarks is [var first, ..])
        {
            var images = WatermarkImages.Pack([.. request.Watermarks.Select(mark => mark.Bytes)]);
            upload.AttachWatermark(images, first.Hash);
        }

        using var turn = await admission.EnterAsync(
            request.Owner.Caller, LaneSelector.SelectLane(header, call.Workload), options.Value.RequestTimeout,
            abandoned);
        if (turn.Permit is not { } permit) return new(null, turn.Problem);
        using var deadline = new RequestDeadline(options.Value.RequestTimeout, time, abandoned, permit.Shed);
        return await conversion.RunAsync(call, upload, permit, abandoned, deadline.Token);
    }

    private static ImageHeader? ReadHeader(ReadOnlySpan<byte> source) =>
        HeaderProbe.Read(source).Value is { } header ? ContentHeuristics.Complete(header, source) : null;

    private static Problem? CheckHash(ImageUrl url, ImageHeader? header, ReadOnlySpan<byte> source)
    {
        // The outcome would let a visitor test guesses about a file that is not an image.
        if (header is null && !url.IsRaw) return null;
        return url.Hash?.Matches(source) == false ? Problem.Create(ImageUrlProblems.HashMismatch) : null;
    }

    private static int CountFrames(ImageRequest request, ImageHeader? header) =>
        header is null || request.Info is not null
            ? 1
            : request.ResolveTransform(header).GetMaxDecodedFrames(header.Format);

    private static Problem? CheckDialect(ImageUrl url, ImageHeader source)
    {
        if (url.SourceFormats?.Rejected.Contains(source.Format) == true)
        {
            return new(ProblemKinds.UnsupportedFormat,
                $"This URL dialect does not accept {source.Format.Title()} sources. Link to the file directly.");
        }
        return url.CheckResultSize(source) is { } error ? ImageUrlProblems.From(error) : null;
    }

    private static Problem? CheckWatermark(ImageRequest request, ImageLimits limits) =>
        request.Watermarks.Select(mark => SourceCheck.Check(mark.Bytes, 1, limits))
            .Where(check => check.Failure is not null)
            .Select(check => Problem.Create(ProblemKinds.WatermarkUnreadable, check.Reason)).FirstOrDefault();
}
