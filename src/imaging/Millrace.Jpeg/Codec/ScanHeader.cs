namespace Millrace.Jpeg.Codec;

/// <summary>The parameters of a scan header (T.81 B.2.3).</summary>
/// <param name="Components">The 1 to 4 components, in MCU order.</param>
/// <param name="First">The start of the spectral selection (Ss), as a zigzag index.</param>
/// <param name="Last">The end of the spectral selection (Se).</param>
/// <param name="Before">
/// The successive approximation high bit (Ah), or 0 for the first scan of these coefficients.
/// </param>
/// <param name="Lowest">The successive approximation low bit (Al).</param>
internal sealed record ScanHeader(Component[] Components, int First, int Last, int Before, int Lowest)
{
    private const int LowestMax = 13;

    public bool IsDc => First == 0;

    public bool IsRefinement => Before != 0;

    /// <summary>
    /// Records which coefficient bits this scan provides. Returns false if the scan does not follow correctly from the
    /// earlier scans, in which case libjpeg decodes the file instead.
    /// </summary>
    public bool TryAdvanceProgression()
    {
        if (!HasValidRanges()) return false;
        foreach (var component in Components)
        {
            var precision = component.Precision.AsSpan();
            if (!IsDc && precision[0] < 0) return false;
            var band = precision[First..(Last + 1)];
            if (band.ContainsAnyExcept(IsRefinement ? Before : -1)) return false;
            band.Fill(Lowest);
        }
        return true;
    }

    private bool HasValidRanges()
    {
        if (Lowest > LowestMax) return false;
        if (IsRefinement && Before != Lowest + 1) return false;
        if (IsDc) return Last == 0;
        return Components.Length == 1 && First <= Last && Last < Component.BlockSize;
    }
}
