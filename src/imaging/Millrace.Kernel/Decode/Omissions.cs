using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;

namespace Millrace.Kernel.Decode;

/// <summary>The rule for an intact file of which visible content cannot be drawn.</summary>
internal static class Omissions
{
    /// <summary>Returns whether content is missing.</summary>
    /// <param name="reason">Why content is missing, or null if none is.</param>
    /// <exception cref="ImageDecodeException">Content is missing, and the transform does not accept that.</exception>
    public static bool Accept(
        string? reason, Transform transform, ConversionFailure failure = ConversionFailure.UnsupportedFormat)
    {
        if (reason is null) return false;
        if (transform.KeepsDamaged) return true;
        throw new ImageDecodeException(failure, $"{reason} {ConversionOutcome.OmissionAdvice}");
    }
}
