namespace Millrace.Jpeg.Codec;

/// <summary>What a scan says of itself (T.81 B.2.3).</summary>
/// <param name="Components">1 to 4, in the order of their blocks in an MCU.</param>
/// <param name="First">First coefficient, in the order of the zigzag.</param>
/// <param name="Last">Last coefficient.</param>
/// <param name="Before">Lowest bit that an earlier scan told of them, 0 where there was none.</param>
/// <param name="Lowest">Lowest bit that this one tells.</param>
internal sealed record ScanHeader(Component[] Components, int First, int Last, int Before, int Lowest)
{
    private const int LowestMax = 13;

    public bool IsDc => First == 0;

    public bool IsRefinement => Before != 0;

    /// <summary>
    /// Notes what it tells. False where that is not the next thing to be told: libjpeg makes something of that, which
    /// is not for here.
    /// </summary>
    public bool Follows()
    {
        if (!HasBounds()) return false;
        foreach (var component in Components)
        {
            var precision = component.Precision.AsSpan();
            if (!IsDc && precision[0] < 0) return false;
            var told = precision[First..(Last + 1)];
            if (told.ContainsAnyExcept(IsRefinement ? Before : -1)) return false;
            told.Fill(Lowest);
        }
        return true;
    }

    private bool HasBounds() =>
        Lowest <= LowestMax && (!IsRefinement || Before == Lowest + 1)
        && (IsDc ? Last == 0 : Components.Length == 1 && First <= Last && Last < Component.BlockSize);
}
