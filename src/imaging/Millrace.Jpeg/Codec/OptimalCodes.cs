namespace Millrace.Jpeg.Codec;

/// <summary>Builds optimal Huffman codes from symbol frequencies (T.81 K.2).</summary>
internal static class OptimalCodes
{
    /// <summary>
    /// The required length of the frequency array: 256 symbols plus a placeholder. The placeholder takes the code that
    /// consists only of 1 bits, which JPEG does not allow for real symbols.
    /// </summary>
    public const int FrequencyCount = 257;

    private const int LengthMax = 16;
    private const int UnlimitedLengthMax = 48;

    /// <param name="frequencies">
    /// The frequency of each symbol. The last element is set to 1 to reserve the all-ones code.
    /// </param>
    public static HuffmanCodes Build(int[] frequencies)
    {
        frequencies[FrequencyCount - 1] = 1;
        var lengths = ComputeCodeLengths(frequencies);
        var counts = new int[UnlimitedLengthMax + 1];
        foreach (var length in lengths) counts[length]++;
        counts[0] = 0;
        LimitCodeLengths(counts);
        var symbols = Enumerable.Range(0, FrequencyCount - 1).Where(symbol => lengths[symbol] > 0)
            .OrderBy(symbol => lengths[symbol]).Select(symbol => (byte)symbol);
        return new HuffmanCodes([.. counts.Skip(1).Take(LengthMax).Select(count => (byte)count)], [.. symbols]);
    }

    // Uses the two-queue method: leaves are sorted by frequency, and internal nodes are created in order of increasing
    // weight.
    private static int[] ComputeCodeLengths(int[] frequencies)
    {
        var leaves = Enumerable.Range(0, FrequencyCount).Where(symbol => frequencies[symbol] > 0)
            .OrderBy(symbol => frequencies[symbol]).ThenByDescending(symbol => symbol).ToArray();
        var (weights, parents) = (new long[2 * leaves.Length], new int[2 * leaves.Length]);
        for (var i = 0; i < leaves.Length; i++) weights[i] = frequencies[leaves[i]];
        var (leaf, node) = (0, leaves.Length);
        for (var made = node; made < (2 * leaves.Length) - 1; made++)
        {
            var (one, other) = (Least(made), Least(made));
            weights[made] = weights[one] + weights[other];
            (parents[one], parents[other]) = (made, made);
        }
        var (depths, lengths) = (new int[2 * leaves.Length], new int[FrequencyCount]);
        for (var i = (2 * leaves.Length) - 3; i >= 0; i--) depths[i] = depths[parents[i]] + 1;
        for (var i = 0; i < leaves.Length; i++) lengths[leaves[i]] = depths[i];
        return lengths;

        int Least(int made) =>
            leaf < leaves.Length && (node == made || weights[leaf] <= weights[node]) ? leaf++ : node++;
    }

    private static void LimitCodeLengths(int[] counts)
    {
        for (var length = UnlimitedLengthMax; length > LengthMax; length--)
        {
            while (counts[length] > 0)
            {
                var shorter = length - 2;
                while (counts[shorter] == 0) shorter--;
                counts[length] -= 2;
                counts[length - 1]++;
                counts[shorter + 1] += 2;
                counts[shorter]--;
            }
        }
        var longest = LengthMax;
        while (counts[longest] == 0) longest--;
        counts[longest]--;
    }
}
