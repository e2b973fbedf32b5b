using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Problems;

/// <summary>Creates the error for a failed conversion, with advice that suits the source.</summary>
internal static class ConversionProblems
{
    private const string OtherFrame = "Request a keyframe (video-keyframe or vtk), or another time.";

    private static readonly Dictionary<ProblemKind, string> VideoAdvice = new()
    {
        [ProblemKinds.UnsupportedFormat] = "",
        [ProblemKinds.Damaged] = "Check that the video is complete and plays. If it does, request another time.",
        [ProblemKinds.TooManyPixels] = "Use a video with smaller dimensions.",
        [ProblemKinds.TooManyFrames] = OtherFrame + " Or encode the video with more keyframes.",
        [ProblemKinds.KernelDeadline] = OtherFrame,
        [ProblemKinds.KernelOutOfMemory] = OtherFrame,
        [ProblemKinds.Quarantined] = OtherFrame + " If that fails too, encode the video again.",
    };

    public static Problem Create(ProblemKind kind, ImageHeader? source, string reason = "")
    {
        if (source?.Format.IsVideo() == true && VideoAdvice.TryGetValue(kind, out var advice))
            return new(kind, $"{reason} {advice}".Trim());
        // The file is intact and its format is supported, so the general advice would mislead.
        return reason.EndsWith(ConversionOutcome.OmissionAdvice, StringComparison.Ordinal)
            ? new(kind, reason)
            : Problem.Create(kind, reason);
    }
}
