namespace Millrace.Webp;

/// <summary>Writes the frame header and the modes of all macroblocks (RFC 6386, sections 19.2 and 19.3).</summary>
internal static class FirstPartition
{
    // A higher value would leave the blocks in skin and other slightly textured areas unfiltered.
    private const int FilterSharpness = 0;

    /// <param name="probabilities">The result of <see cref="ChooseProbabilities"/>.</param>
    public static void Write(BoolEncoder writer, SegmentMap map, FrameModes frame, byte[] probabilities)
    {
        // The color space is YCbCr, and decoders must clamp samples.
        writer.WriteInteger(0, 2);
        var segmentProbabilities = WriteSegments(writer, map);
        WriteFilterAndQuantizers(writer, map.Segments);
        WriteTokenProbabilities(writer, probabilities);
        var empty = frame.Macroblocks.Count(macroblock => macroblock.IsEmpty);
        var emptyProbability = GetProbability(frame.Macroblocks.Length - empty, empty);
        writer.Write(true);
        writer.WriteInteger(emptyProbability, 8);
        for (var at = 0; at < frame.Macroblocks.Length; at++)
        {
            var (macroblock, segment) = (frame.Macroblocks[at], map.Indices[at]);
            writer.Write(segment >= 2, segmentProbabilities[0]);
            writer.Write(segment % 2 == 1, segmentProbabilities[1 + (segment / 2)]);
            writer.Write(macroblock.IsEmpty, emptyProbability);
            ModeCoding.WriteLuma(writer, macroblock.Luma);
            if (macroblock.Luma is null)
                WriteSubblockModes(writer, frame, frame.GetFirstSubblock(at % frame.Columns, at / frame.Columns));
            ModeCoding.WriteChroma(writer, macroblock.Chroma);
        }
    }

    /// <summary>Returns the probability of each slot of <see cref="TokenTree"/> in each context.</summary>
    public static byte[] ChooseProbabilities(ReadOnlySpan<ushort> decisions)
    {
        var probabilities = new byte[TokenRecorder.Contexts * TokenTree.SlotsPerContext];
        var counts = new int[2 * probabilities.Length];
        foreach (var decision in decisions) counts[decision]++;
        for (var context = 0; context < TokenRecorder.Contexts; context++)
        {
            var first = context * TokenTree.SlotsPerContext;
            TokenTree.FixedProbabilities.CopyTo(probabilities.AsSpan(first + TokenTree.Nodes));
            for (var slot = first; slot < first + TokenTree.Nodes; slot++)
            {
                probabilities[slot] = ChooseProbability(
                    (context * TokenTree.Nodes) + slot - first, counts[2 * slot], counts[(2 * slot) + 1]);
            }
        }
        return probabilities;
    }

    private static int GetProbability(long zeros, long ones) =>
        zeros + ones == 0 ? 255 : (int)Math.Clamp(((256 * zeros) + ((zeros + ones) / 2)) / (zeros + ones), 1, 255);

    private static int[] WriteSegments(BoolEncoder writer, SegmentMap map)
    {
        // Segments are enabled, this frame has their map and their data, and the data are absolute values.
        writer.WriteInteger(0b1111, 4);
        foreach (var segment in map.Segments) writer.WriteOptionalSigned(segment.Index, 7);
        foreach (var segment in map.Segments) writer.WriteOptionalSigned(segment.FilterLevel, 6);
        var counts = new int[Segment.Count];
        foreach (var index in map.Indices) counts[index]++;
        int[] probabilities =
        [
            GetProbability(counts[0] + counts[1], counts[2] + counts[3]),
            GetProbability(counts[0], counts[1]), GetProbability(counts[2], counts[3]),
        ];
        foreach (var probability in probabilities)
        {
            writer.Write(true);
            writer.WriteInteger(probability, 8);
        }
        return probabilities;
    }

    private static void WriteFilterAndQuantizers(BoolEncoder writer, Segment[] segments)
    {
        // The normal loop filter. A frame level of 0 would disable it for all segments.
        writer.Write(false);
        writer.WriteInteger(segments.Max(segment => segment.FilterLevel), 6);
        writer.WriteInteger(FilterSharpness, 3);
        // There are no filter adjustments by mode, and there is one token partition.
        writer.WriteInteger(0, 3);
        writer.WriteInteger(segments[0].Index, 7);
        var (lumaDc, y2Dc, y2Ac, chromaDc, chromaAc) = Segment.IndexOffsets;
        foreach (var offset in (ReadOnlySpan<int>)[lumaDc, y2Dc, y2Ac, chromaDc, chromaAc])
            writer.WriteOptionalSigned(offset, 4);
        // No later frame uses the probabilities.
        writer.Write(false);
    }

    private static void WriteTokenProbabilities(BoolEncoder writer, byte[] probabilities)
    {
        for (var index = 0; index < TokenRecorder.Contexts * TokenTree.Nodes; index++)
        {
            var (context, node) = Math.DivRem(index, TokenTree.Nodes);
            var chosen = probabilities[(context * TokenTree.SlotsPerContext) + node];
            if (writer.Write(chosen != Vp8Tables.TokenProbabilities[index], Vp8Tables.UpdateProbabilities[index]))
                writer.WriteInteger(chosen, 8);
        }
    }

    // Replaces the default probability if that saves more bits than it costs.
    private static byte ChooseProbability(int index, int zeros, int ones)
    {
        var (initial, update) = (Vp8Tables.TokenProbabilities[index], Vp8Tables.UpdateProbabilities[index]);
        var best = GetProbability(zeros, ones);
        var isUpdated = zeros + ones > 0
            && GetCost(best) + BoolEncoder.GetCost(true, update) + 8
                < GetCost(initial) + BoolEncoder.GetCost(false, update);
        return isUpdated ? (byte)best : initial;

        double GetCost(int probability) =>
            (zeros * BoolEncoder.GetCost(false, probability)) + (ones * BoolEncoder.GetCost(true, probability));
    }

    private static void WriteSubblockModes(BoolEncoder writer, FrameModes frame, int first)
    {
        var modes = frame.Subblocks;
        for (var i = 0; i < 16; i++)
        {
            var at = first + (i / 4 * frame.Stride) + (i % 4);
            ModeCoding.WriteSubblock(writer, modes[at], modes[at - frame.Stride], modes[at - 1]);
        }
    }
}
