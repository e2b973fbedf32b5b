using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>Writes prediction modes and estimates their cost (RFC 6386, section 11).</summary>
internal static class ModeCoding
{
    private const int Nodes = 9;
    private const int CostsPerContext = 12;

    // The path to each subblock mode in the tree. Each step is twice the node's number plus the bit.
    private static readonly byte[][] Paths =
    [
        [0], [1, 2], [1, 3, 4], [1, 3, 5, 6, 8], [1, 3, 5, 6, 9, 10], [1, 3, 5, 6, 9, 11], [1, 3, 5, 7, 12],
        [1, 3, 5, 7, 13, 14], [1, 3, 5, 7, 13, 15, 16], [1, 3, 5, 7, 13, 15, 17],
    ];

    private static readonly int[] Costs = ComputeCosts();

    /// <summary>The cost of each whole-macroblock luma mode, in quarters of a bit.</summary>
    public static Vector128<int> LumaCosts => Vector128.Create(10, 14, 14, 14);

    /// <summary>The cost of each chroma mode, in quarters of a bit.</summary>
    public static Vector128<int> ChromaCosts => Vector128.Create(3, 15, 9, 10);

    /// <summary>Returns the cost of each subblock mode in quarters of a bit, padded to twelve values.</summary>
    public static ReadOnlySpan<int> GetSubblockCosts(Mode above, Mode left) =>
        Costs.AsSpan(GetContext(above, left) * CostsPerContext, CostsPerContext);

    public static void WriteSubblock(BoolEncoder writer, Mode mode, Mode above, Mode left)
    {
        var probabilities = Vp8Tables.ModeProbabilities.Slice(GetContext(above, left) * Nodes, Nodes);
        foreach (var step in Paths[(int)mode]) writer.Write((step & 1) != 0, probabilities[step >> 1]);
    }

    /// <summary>Writes the luma mode of a macroblock, or null if its subblocks have their own modes.</summary>
    public static void WriteLuma(BoolEncoder writer, Mode? mode)
    {
        if (!writer.Write(mode is not null, 145)) return;
        if (writer.Write(mode is Mode.TrueMotion or Mode.Horizontal, 156)) writer.Write(mode == Mode.TrueMotion, 128);
        else writer.Write(mode == Mode.Vertical, 163);
    }

    public static void WriteChroma(BoolEncoder writer, Mode mode)
    {
        if (writer.Write(mode != Mode.Dc, 142) && writer.Write(mode != Mode.Vertical, 114))
            writer.Write(mode != Mode.Horizontal, 183);
    }

    private static int GetContext(Mode above, Mode left) => ((int)above * SubblockPredictor.Modes) + (int)left;

    private static int[] ComputeCosts() =>
    [
        .. from context in Enumerable.Range(0, SubblockPredictor.Modes * SubblockPredictor.Modes)
           from mode in Enumerable.Range(0, CostsPerContext)
           select (int)Math.Round(4 * Paths[Math.Min(mode, Paths.Length - 1)].Sum(step =>
               BoolEncoder.GetCost((step & 1) != 0, Vp8Tables.ModeProbabilities[(context * Nodes) + (step >> 1)]))),
    ];
}
