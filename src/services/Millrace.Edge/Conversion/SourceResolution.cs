using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Conversion;

/// <summary>
/// What can be decided once the bytes are there, without any kernel: whether the source may be converted at all, the
/// format that <c>auto</c> stands for, which bytes the watermark is.
/// </summary>
internal static class SourceResolution
{
    private const string HashPrefix = "sha256:";

    /// <summary>Resolves the call's transform against what was uploaded; or says why it cannot be converted.</summary>
    /// <param name="accept">The header Accept, which decides on the format where the transform leaves it open.</param>
    /// <param name="call">Whose transform.</param>
    /// <param name="upload">The bytes.</param>
    /// <param name="limits">What they may cost.</param>
    public static Problem? Resolve(string accept, ConvertCall call, Upload upload, ImageLimits limits) =>
        Resolve(source => ResolveFormat(accept, call, source, upload), call, upload, limits);

    /// <summary>As the other, where somebody else settles the format.</summary>
    /// <param name="settleFormat">
    /// Puts a format in place of auto, once it is known what the source claims to be.
    /// </param>
    /// <param name="call">Whose transform.</param>
    /// <param name="upload">The bytes.</param>
    /// <param name="limits">What they may cost.</param>
    public static Problem? Resolve(
        Action<ImageHeader> settleFormat, ConvertCall call, Upload upload, ImageLimits limits) =>
        CheckFirstFrame(call, upload, limits)
        ?? CheckFrames(settleFormat, call, limits)
        ?? ResolveWatermark(call, upload, limits);

    private static Problem? CheckFirstFrame(ConvertCall call, Upload upload, ImageLimits limits)
    {
        var verdict = SourceCheck.Check(upload.Source.Span, 1, limits);
        call.Header = verdict.Header;
        return Of(verdict);
    }

    /// <summary>The limits on all frames hold only where the result keeps more than one.</summary>
    private static Problem? CheckFrames(Action<ImageHeader> settleFormat, ConvertCall call, ImageLimits limits)
    {
        var source = call.Header!;
        settleFormat(source);
        return Of(SourceCheck.Check(source, call.Transform.FramesUsedMax(source.Format), limits));
    }

    /// <summary>Puts the format that Accept prefers in place of auto.</summary>
    private static void ResolveFormat(string accept, ConvertCall call, ImageHeader source, Upload upload)
    {
        if (call.Transform.Format != OutputFormat.Auto) return;
        var animated = source.Frames > 1 && call.Transform.FramesMax is null or > 1;
        var photograph = ContentGuess.IsOpaquePhotograph(upload.Source.Span, source);
        var format = AcceptNegotiation.Choose(accept, source.Format, animated, photograph);
        var result = Geometry.ResultSize(call.Transform, source.Width, source.Height);
        if (Math.Max(result.Width, result.Height) > format.SideMax())
            format = AcceptNegotiation.Choose(accept: null, source.Format, animated, photograph);
        call.Transform = CanonicalTransform.For(call.Transform, format);
        call.Negotiated = true;
    }

    private static Problem? ResolveWatermark(ConvertCall call, Upload upload, ImageLimits limits)
    {
        if (call.Transform.Watermark is not { IsText: false } mark)
        {
            return upload.WatermarkHash is null ? null : Mismatch("A watermark came, but the transform has none.");
        }
        if (upload.WatermarkHash is null) return Mismatch("The transform has a watermark, but none came.");
        var name = HashPrefix + System.Convert.ToHexStringLower(upload.WatermarkHash);
        if (mark.Source != Watermark.Upload && mark.Source != name)
        {
            return Mismatch($"The uploaded watermark is {name}, the transform names another.");
        }
        call.Transform = call.Transform with { Watermark = mark with { Source = name } };
        var verdict = SourceCheck.Check(upload.Watermark.Span, 1, limits);
        return verdict.Failure is null ? null : Problem.Of(ProblemKinds.WatermarkUnreadable, verdict.Reason);
    }

    private static Problem Mismatch(string found) => Problem.Of(ProblemKinds.WatermarkMismatch, found);

    private static Problem? Of(SourceVerdict verdict) =>
        verdict.Failure is { } failure ? Problem.Of(ProblemKinds.Of(failure), verdict.Reason) : null;
}
