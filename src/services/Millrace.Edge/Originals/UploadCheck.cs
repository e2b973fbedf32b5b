using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Originals;

/// <summary>Decodes all frames and pages of an upload, because it can replace an only copy. Thread-safe.</summary>
internal sealed class UploadCheck(
    IConverter converter, AdmissionGate gate, AnnouncedKernels kernels, IOptions<ConvertOptions> options,
    TimeProvider time)
{
    private const int PagesMax = 100;
    private const string TooLate = "The file was not stored, because it could not be checked in time.";

    private static readonly Transform Thumbnail = new() { Width = 16, Height = 16, Format = ImageFormat.Jpeg };

    // Checks wait here instead of in the heavy lane, where they would delay the image URLs that use that lane.
    private readonly FairLimiter _slots = new(1);

    /// <returns>An error if the file is damaged or too long, or if no kernel was available to check it.</returns>
    public async Task<Result<UploadVerdict, Problem>> RunAsync(
        ApiRequest call, Upload upload, ImageHeader header, ImageLimits limits)
    {
        if (Truncation.IsCertain(upload.Source.Span, header.Format)) return Truncated(header);

        // An image URL uses all frames of an animation, but only one page of a document.
        var allFrames = SourceCheck.Check(header, header.Frames, limits);
        if (allFrames.Failure is { } excess && header.Format.Info().MayBeAnimated)
            return Problem.Create(ProblemKinds.FromFailure(excess), allFrames.Reason);
        var outcome = await DecodeAsync(call, upload, header, allFrames);
        if (outcome?.Failure is { } failure) return JudgeFailure(upload, header, outcome, failure);
        return UploadVerdict.Decodable;
    }

    /// <summary>Computes the ThumbHash. The metadata is empty if this server cannot decode the file.</summary>
    /// <returns>An error if no kernel was available.</returns>
    public async Task<Result<ImageMetadata, Problem>> InspectAsync(ApiRequest call, Upload upload, ImageHeader header)
    {
        var request = ConversionRequest.CreateInspection(upload.Source, new(InfoParts.Thumbhash, 0, 0, 0));
        try
        {
            using var slot = await EnterAsync(call);
            var outcome = await ConvertAsync(call, upload, header, request);
            using var found = outcome.Image;
            if (outcome.Failure?.Kind() == FailureKind.Service) return ToRetry(outcome);
            if (found is null) return new ImageMetadata();
            return ImageMetadata.Read(found.Bytes.Span)
                ?? throw new InvalidDataException("The kernel did not return valid image metadata.");
        }
        catch (OperationCanceledException) when (!call.RequestAborted.IsCancellationRequested)
        {
            return ToRetry(ConversionOutcome.From(ConversionFailure.QueueDeadline, TooLate));
        }
    }

    private Problem ToRetry(ConversionOutcome outcome) =>
        Problem.Create(ProblemKinds.FromFailure(outcome.Failure!.Value), outcome.Reason) with
        {
            RetryAfter = outcome.RetryAfter ?? gate.RetryAfter(),
        };

    private Result<UploadVerdict, Problem> JudgeFailure(
        Upload upload, ImageHeader header, ConversionOutcome outcome, ConversionFailure failure)
    {
        var problem = ConversionProblems.Create(ProblemKinds.FromFailure(failure), header, outcome.Reason);
        if (failure == ConversionFailure.Damaged) return problem;
        if (failure.Kind() == FailureKind.Service) return ToRetry(outcome);
        if (EndMarker.IsMissing(upload.Source.Span, header.Format)) return Truncated(header);
        return new UploadVerdict(outcome.Reason);
    }

    // Returns the first failure, or null if there is none.
    private async Task<ConversionOutcome?> DecodeAsync(
        ApiRequest call, Upload upload, ImageHeader header, SourceCheckResult allFrames)
    {
        var transforms = allFrames.Failure is null ? GetTransforms(header) : [Thumbnail];
        try
        {
            using var slot = await EnterAsync(call);
            foreach (var transform in transforms)
            {
                var outcome = await ConvertAsync(call, upload, header, new(upload.Source, transform));
                if (outcome.Image is null) return outcome;
                outcome.Image.Dispose();
            }
        }
        catch (OperationCanceledException) when (!call.RequestAborted.IsCancellationRequested)
        {
            return ConversionOutcome.From(ConversionFailure.QueueDeadline, TooLate);
        }
        return allFrames.Failure is { } failure ? ConversionOutcome.From(failure, allFrames.Reason) : null;
    }

    private static List<Transform> GetTransforms(ImageHeader header)
    {
        // The fast path's decoder accepts corrupt AVIF data that fails in other conversions.
        if (header is { Format: ImageFormat.Avif, Frames: 1 }) return [Thumbnail with { Format = ImageFormat.Png }];
        if (header.Frames == 1) return [Thumbnail];
        if (header.Format.Info().MayBeAnimated) return [Thumbnail with { Format = ImageFormat.Gif }];

        // A long document would exceed the time limit of one conversion.
        var pagesPerStep = (int)Math.Clamp(LaneSelector.QuickPixelsMax / header.PixelsPerFrame, 1, PagesMax);
        var steps = Enumerable.Range(0, header.Frames).Chunk(pagesPerStep);
        return [.. steps.Select(pages => Thumbnail with { Page = pages[0], Pages = pages.Length })];
    }

    private async Task<FairPermit> EnterAsync(ApiRequest call)
    {
        // A tenant gets half of the capacity.
        _slots.Resize(2L * LaneScheduler.GetSlowSlotLimit(kernels() ?? 1));
        using var deadline = StartDeadline(call);
        return await _slots.EnterAsync(call.Tenant, 1, deadline.Token);
    }

    private async Task<ConversionOutcome> ConvertAsync(
        ApiRequest call, Upload upload, ImageHeader header, ConversionRequest request)
    {
        var order = new ConversionOrder
        {
            Id = Guid.CreateVersion7(time.GetUtcNow()),
            Tenant = call.Tenant,
            Request = request,
            ContentHash = Convert.ToHexStringLower(upload.SourceHash),
            Header = header,
            Remaining = options.Value.RequestTimeout,
            Trace = EdgeActivities.GetTraceParent(call.Http),
            KeepSource = upload.Abandon,
            IsBackground = true,
        };
        using var deadline = StartDeadline(call);
        try
        {
            return await converter.ConvertAsync(order, deadline.Token);
        }
        catch (OperationCanceledException)
        {
            upload.Abandon();
            throw;
        }
    }

    private RequestDeadline StartDeadline(ApiRequest call) =>
        new(options.Value.RequestTimeout, time, call.RequestAborted, CancellationToken.None);

    private static Problem Truncated(ImageHeader header) =>
        Problem.Create(ProblemKinds.Damaged, $"The {header.Format.Title()} file is truncated.");
}

/// <summary>The result of a check that has found no damage.</summary>
/// <param name="UndecodableReason">Why this server cannot decode the whole file, or null if it can.</param>
internal sealed record UploadVerdict(string? UndecodableReason)
{
    public static UploadVerdict Decodable { get; } = new(UndecodableReason: null);
}
