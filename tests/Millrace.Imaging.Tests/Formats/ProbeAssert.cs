using Millrace.Imaging.Formats;
using Millrace.Primitives;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>Asserts the invariants that every probe outcome must satisfy, for any input.</summary>
internal static class ProbeAssert
{
    /// <summary>Asserts that the outcome has either a header with values in range or a failure with a reason.</summary>
    public static void Valid(Result<ImageHeader, ProbeError> outcome)
    {
        if (!outcome.IsSuccess)
        {
            Assert.EndsWith(".", outcome.Error.Reason, StringComparison.Ordinal);
            return;
        }
        var header = outcome.Value;
        Assert.True(header.Width > 0 && header.Height > 0);
        Assert.InRange(header.Frames, 1, ImageHeader.FramesCap);
        Assert.InRange(header.Scans, 1, ImageHeader.ScansCap);
    }
}
