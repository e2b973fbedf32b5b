namespace Millrace.Jpeg.Codec;

/// <summary>Helpers shared by sequential and progressive frames.</summary>
internal static class PlanarFrames
{
    private const int SamplingMax = 2;
    private const int GraySamplingMax = 4;

    /// <summary>
    /// Returns whether the fast path supports the sampling factors. It supports grayscale, and three components with
    /// chroma subsampled by at most 2 in each direction.
    /// </summary>
    public static bool IsSupportedSampling(IReadOnlyList<(int Across, int Down)> sampling)
    {
        var most = sampling.Count == 1 ? GraySamplingMax : SamplingMax;
        var (across, down) = sampling[0];
        return sampling.Count is 1 or 3 && across > 0 && across <= most && down > 0 && down <= most
            && sampling.Skip(1).All(one => one == (1, 1));
    }

    /// <summary>
    /// Returns whether a three-component JPEG is YCbCr. If no segment declares the color space, it is inferred from the
    /// component identifiers, as in libjpeg.
    /// </summary>
    /// <param name="numbers">The component identifiers.</param>
    public static bool IsYCbCr(ApplicationSegments applications, IEnumerable<byte> numbers) =>
        applications.DeclaresYCbCr || numbers.SequenceEqual<byte>([1, 2, 3]);

    public static (int Across, int Down) CountMcus(IPlanarFrame frame) => (
        Component.DivideRoundingUp(frame.Width, Component.BlockSide * frame.Sampling[0].Across),
        Component.DivideRoundingUp(frame.Height, Component.BlockSide * frame.Sampling[0].Down));
}
