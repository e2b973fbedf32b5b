namespace Millrace.Jpeg.Codec;

/// <summary>What both kinds of ordinary JPEGs have in common.</summary>
internal static class PlanarFrames
{
    private const int SamplingMax = 2;
    private const int GraySamplingMax = 4;

    /// <summary>
    /// Whether it is grey alone, or has three components with no more than twice the luminance in each direction.
    /// </summary>
    /// <param name="sampling">Blocks that each component has in an MCU.</param>
    public static bool IsOrdinary(IReadOnlyList<(int Across, int Down)> sampling)
    {
        var most = sampling.Count == 1 ? GraySamplingMax : SamplingMax;
        var (across, down) = sampling[0];
        return sampling.Count is 1 or 3 && across > 0 && across <= most && down > 0 && down <= most
            && sampling.Skip(1).All(one => one == (1, 1));
    }

    /// <summary>Whether three components are YCbCr; where no segment says so, libjpeg goes by their numbers.</summary>
    /// <param name="applications">Of the file.</param>
    /// <param name="numbers">Of its components.</param>
    public static bool IsYcc(ApplicationSegments applications, IEnumerable<byte> numbers) =>
        applications.NameYcc || numbers.SequenceEqual<byte>([1, 2, 3]);

    public static (int Across, int Down) Mcus(IPlanarFrame frame) => (
        Component.Divided(frame.Width, Component.BlockSide * frame.Sampling[0].Across),
        Component.Divided(frame.Height, Component.BlockSide * frame.Sampling[0].Down));
}
