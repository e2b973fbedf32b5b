namespace Millrace.Webp;

/// <summary>
/// The quantizers and the loop filter strength that a group of macroblocks shares. The constants were tuned for the
/// smallest files at equal SSIMULACRA 2 scores.
/// </summary>
internal sealed class Segment
{
    public const int Count = 4;
    public const int IndexMax = 127;

    private const int FilterLevelMax = 63;

    // The format limits the step of chroma DC coefficients.
    private const int ChromaDcIndexMax = 117;

    // See the rounding parameter of Quantizer.
    private const int DcRounding = 124;
    private const int AcRounding = 98;
    private const int WholeAcRounding = 90;
    private const int ChromaAcRounding = 108;

    public Segment(int index)
    {
        var (offsets, step) = (IndexOffsets, Vp8Tables.AcSteps[index]);
        Index = index;
        Luma = new(GetDcStep(index + offsets.LumaDc), step, (DcRounding, AcRounding));
        LumaAc = new(0, step, (0, WholeAcRounding));
        Y2 = new(
            2 * GetDcStep(index + offsets.Y2Dc), Math.Max(8, GetAcStep(index + offsets.Y2Ac) * 155 / 100),
            (DcRounding, AcRounding));
        Chroma = new(
            GetDcStep(Math.Min(index + offsets.ChromaDc, ChromaDcIndexMax)), GetAcStep(index + offsets.ChromaAc),
            (DcRounding, ChromaAcRounding));
        Lambda = Math.Max(1, step * step / 10);
        ModeLambda = Math.Max(1, step * step / 8);
        // A weaker filter scores higher, but leaves more visible blocks than libwebp does.
        FilterLevel = Math.Min(FilterLevelMax, step / 2);
    }

    /// <summary>
    /// The offsets of the other quantizer indices from the luma AC index. Errors in low frequencies are the most
    /// visible, so those get finer steps.
    /// </summary>
    public static (int LumaDc, int Y2Dc, int Y2Ac, int ChromaDc, int ChromaAc) IndexOffsets => (-11, -15, -13, -11, -1);

    /// <summary>The quantizer index of the luma AC coefficients.</summary>
    public int Index { get; }

    /// <summary>The quantizer for subblocks that are predicted separately.</summary>
    public Quantizer Luma { get; }

    /// <summary>The quantizer for subblocks whose DC coefficient is in the Y2 block.</summary>
    public Quantizer LumaAc { get; }

    public Quantizer Y2 { get; }

    public Quantizer Chroma { get; }

    /// <summary>The squared error, in sixteenths, that a quarter of a bit is worth.</summary>
    public int Lambda { get; }

    /// <summary>Like <see cref="Lambda"/>, for the error of a prediction before its residue is coded.</summary>
    public int ModeLambda { get; }

    public int FilterLevel { get; }

    /// <summary>Returns the segment whose luma AC step is nearest to the given one.</summary>
    public static Segment ForStep(double step)
    {
        var index = 0;
        while (index < IndexMax && Vp8Tables.AcSteps[index] + Vp8Tables.AcSteps[index + 1] < 2 * step) index++;
        return new(index);
    }

    private static int GetDcStep(int index) => Vp8Tables.DcSteps[Math.Clamp(index, 0, IndexMax)];

    private static int GetAcStep(int index) => Vp8Tables.AcSteps[Math.Clamp(index, 0, IndexMax)];
}
