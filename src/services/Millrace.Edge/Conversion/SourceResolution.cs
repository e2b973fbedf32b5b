using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Performs the steps that need the image data but no kernel: checks the source against the limits, resolves
/// <c>format=auto</c>, and identifies the watermark by its checksum.
/// </summary>
internal static class SourceResolution
{
    /// <summary>Validates the upload and resolves the transform.</summary>
    /// <param name="accept">The Accept header, which selects the output format for <c>format=auto</c>.</param>
    public static Result<ConversionContext, Problem> Resolve(ConversionContext call, Upload upload, string accept)
    {
        var first = SourceCheck.Check(upload.Source.Span, 1, call.Limits);
        if (ToProblem(first) is { } unreadable) return unreadable;
        var source = first.Header!;
        call = call.WithUpload(upload, source);
        call = call with { Transform = call.Transform.KeepAnimation(source), ResultBytesMax = call.Transform.BytesMax };
        if (call.Transform.Format.IsAuto)
        {
            var complete = ContentHeuristics.Complete(source, upload.Source.Span);
            var format = FormatNegotiation.Choose(AcceptHeader.Parse(accept), call.Transform, complete);
            var resolved = CanonicalTransform.WithFormat(call.Transform, format);
            call = call with { Transform = UnchangedSource.Allow(resolved, complete) };
        }

        // The limits on the total of all frames apply only if the output has more than one frame.
        var all = SourceCheck.Check(source, call.Workload.GetMaxDecodedFrames(source.Format), call.Limits);
        return ToProblem(all) is { } tooLarge ? tooLarge : ResolveWatermark(call, upload);
    }

    /// <summary>Returns the transform of a resolved context, with the focal point of its source.</summary>
    public static Transform ApplyFocalPoint(ConversionContext call, Upload upload) =>
        upload.FocalPoint is { } point && !call.NamesPosition
            ? point.ApplyTo(call.Transform, ShapeProbe.AddShape(call.Header!, upload.Source.Span))
            : call.Transform;

    private static Result<ConversionContext, Problem> ResolveWatermark(ConversionContext call, Upload upload)
    {
        if (!call.Transform.HasImageWatermark())
        {
            if (upload.WatermarkHash is null) return call;
            return Mismatch("The request includes a watermark image, but the transform does not use one.");
        }
        if (upload.WatermarkHash is null)
            return Mismatch("The transform requires a watermark image, but none was uploaded.");
        var name = Watermark.Sha256 + System.Convert.ToHexStringLower(upload.WatermarkHash);
        if (call.Transform.GetWatermarks().Any(
            mark => mark is { IsText: false, Source: not Watermark.Upload } && mark.Source != name))
        {
            return Mismatch(
                $"The checksum of the uploaded watermark is {name}, which differs from the watermark parameter.");
        }
        var verdict = SourceCheck.Check(upload.Watermark.Span, 1, call.Limits);
        if (verdict.Failure is not null) return Problem.Create(ProblemKinds.WatermarkUnreadable, verdict.Reason);
        return call with { Transform = call.Transform.WithWatermarkHashes(_ => upload.WatermarkHash) };
    }

    private static Problem Mismatch(string found) => Problem.Create(ProblemKinds.WatermarkMismatch, found);

    private static Problem? ToProblem(SourceCheckResult verdict) =>
        verdict.Failure is { } failure ? Problem.Create(ProblemKinds.FromFailure(failure), verdict.Reason) : null;
}
