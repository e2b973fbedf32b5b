namespace Millrace.Webp;

/// <summary>
/// Translates a coefficient into the binary decisions of the token tree (RFC 6386, section 13.2). A decision is twice
/// its slot plus its bit. The first slots of a context are the nodes of the tree, whose probabilities a frame can
/// change. The other slots hold the fixed probabilities of the sign and the extra bits.
/// </summary>
internal static class TokenTree
{
    public const int Nodes = 11;
    public const int SlotsPerContext = 40;

    /// <summary>The maximum number of decisions for one coefficient.</summary>
    public const int DecisionsMax = 19;

    // The smallest magnitude of each category, its number of extra bits, and its path after the first four decisions.
    private static readonly (int First, int Bits, ushort[] Path)[] Categories =
    [
        (5, 1, [12, 14]), (7, 2, [12, 15]), (11, 3, [13, 16, 18]), (19, 4, [13, 16, 19]), (35, 5, [13, 17, 20]),
        (67, 11, [13, 17, 21]),
    ];

    private static readonly ushort[][] SmallPaths =
        [[1, 2], [1, 3, 4], [1, 3, 5, 6, 8], [1, 3, 5, 6, 9, 10], [1, 3, 5, 6, 9, 11]];

    /// <summary>The probabilities of the slots after the nodes: the sign, then each category's extra bits.</summary>
    public static ReadOnlySpan<byte> FixedProbabilities =>
    [
        128, 159, 165, 145, 173, 148, 140, 176, 155, 140, 135, 180, 157, 141, 134, 130,
        254, 254, 243, 230, 196, 177, 153, 140, 133, 130, 129,
    ];

    /// <summary>
    /// Writes the decisions for a level, starting with "not the end of the block". Returns their number.
    /// </summary>
    public static int Write(int level, Span<ushort> decisions)
    {
        var magnitude = Math.Abs(level);
        var count = magnitude < SmallPaths.Length
            ? Append(SmallPaths[magnitude], decisions, 0)
            : WriteCategory(magnitude, decisions);
        if (level != 0) decisions[count++] = (ushort)((2 * Nodes) + (level < 0 ? 1 : 0));
        return count;
    }

    private static int WriteCategory(int magnitude, Span<ushort> decisions)
    {
        var (category, slot) = (0, Nodes + 1);
        while (category + 1 < Categories.Length && magnitude >= Categories[category + 1].First)
            slot += Categories[category++].Bits;
        var (first, bits, path) = Categories[category];
        var count = Append(path, decisions, Append([1, 3, 5, 7], decisions, 0));
        while (bits-- > 0) decisions[count++] = (ushort)((2 * slot++) + (((magnitude - first) >> bits) & 1));
        return count;
    }

    private static int Append(ReadOnlySpan<ushort> path, Span<ushort> decisions, int count)
    {
        path.CopyTo(decisions[count..]);
        return count + path.Length;
    }
}
