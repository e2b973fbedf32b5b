using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Performs the steps that need the image data but no kernel: checks the source against the limits, resolves
/// <c>format=auto</c>, and identifies the watermark by its checksum.
/// </summary>
internal static class SourceResolution
{
    private const string HashPrefix = "sha256:";

    /// <summary>
    /// Validates the upload and resolves the transform. Returns an error if the image cannot be converted.
    /// </summary>
    /// <param name="accept">The Accept header, which selects the output format for <c>format=auto</c>.</param>
    public static Problem? Resolve(string accept, ConversionContext call, Upload upload, ImageLimits limits) =>
        Resolve(source => ResolveFormat(accept, call, source, upload), call, upload, limits);

    /// <summary>Validates the upload and resolves the transform, with custom format selection.</summary>
    /// <param name="settleFormat">Sets the final output format after the source image has been probed.</param>
    public static Problem? Resolve(
        Action<ImageHeader> settleFormat, ConversionContext call, Upload upload, ImageLimits limits) =>
        CheckFirstFrame(call, upload, limits)
        ?? CheckFrames(settleFormat, call, limits)
        ?? ResolveWatermark(call, upload, limits);

    private static Problem? CheckFirstFrame(ConversionContext call, Upload upload, ImageLimits limits)
    {
        var verdict = SourceCheck.Check(upload.Source.Span, 1, limits);
        call.Header = verdict.Header;
        return ToProblem(verdict);
    }

    /// <summary>
    /// Checks the limits on the total of all frames, which apply only if the output has more than one frame.
    /// </summary>
    private static Problem? CheckFrames(Action<ImageHeader> settleFormat, ConversionContext call, ImageLimits limits)
    {
        var source = call.Header!;
        settleFormat(source);
        return ToProblem(SourceCheck.Check(source, call.Workload.GetMaxDecodedFrames(source.Format), limits));
    }

    /// <summary>Replaces <c>format=auto</c> with the format that the Accept header prefers.</summary>
    private static void ResolveFormat(string accept, ConversionContext call, ImageHeader source, Upload upload)
    {
        if (!call.Transform.Format.IsAuto) return;
        var format = FormatNegotiation.Choose(
            AcceptHeader.Parse(accept), call.Transform, ContentHeuristics.Complete(source, upload.Source.Span));
        call.Transform = CanonicalTransform.WithFormat(call.Transform, format);
        call.Negotiated = true;
    }

    private static Problem? ResolveWatermark(ConversionContext call, Upload upload, ImageLimits limits)
    {
        if (call.Transform.Watermark is not { IsText: false } mark)
        {
            return upload.WatermarkHash is null ? null : Mismatch(
                "The request includes a watermark image, but the transform does not use one.");
        }
        if (upload.WatermarkHash is null)
            return Mismatch("The transform requires a watermark image, but none was uploaded.");
        var name = HashPrefix + System.Convert.ToHexStringLower(upload.WatermarkHash);
        if (mark.Source != Watermark.Upload && mark.Source != name)
        {
            return Mismatch(
                $"The checksum of the uploaded watermark is {name}, which differs from the watermark parameter.");
        }
        call.Transform = call.Transform with { Watermark = mark with { Source = name } };
        var verdict = SourceCheck.Check(upload.Watermark.Span, 1, limits);
        return verdict.Failure is null ? null : Problem.Create(ProblemKinds.WatermarkUnreadable, verdict.Reason);
    }

    private static Problem Mismatch(string found) => Problem.Create(ProblemKinds.WatermarkMismatch, found);

    private static Problem? ToProblem(SourceCheckResult verdict) =>
        verdict.Failure is { } failure ? Problem.Create(ProblemKinds.FromFailure(failure), verdict.Reason) : null;
}
