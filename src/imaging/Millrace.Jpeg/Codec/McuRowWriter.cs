namespace Millrace.Jpeg.Codec;

/// <summary>
/// Writes MCU rows as a single sequential scan of all components, and clears each row after writing it.
/// </summary>
internal sealed class McuRowWriter(ProgressiveFrame frame, SequentialWriter writer)
{
    private readonly int[] _predicted = new int[frame.Components.Length];

    /// <summary>Returns the Huffman codes for a component. The first component is assumed to be luminance.</summary>
    public static StandardHuffmanCodes GetCodes(int component) =>
        component == 0 ? StandardHuffmanCodes.Luminance : StandardHuffmanCodes.Chrominance;

    /// <summary>
    /// Appends the current row after all scans have decoded it. Returns false if the row cannot be written.
    /// </summary>
    public bool Append(int row) => frame.Components.Length == 1 ? AppendNonInterleaved(row) : AppendInterleaved();

    private bool AppendNonInterleaved(int row)
    {
        var component = frame.Components[0];
        var rows = Math.Min(component.Down, component.Height - (row * component.Down));
        for (var i = 0; i < rows; i++)
        {
            if (!AppendBlocks(0, i * component.Stride, component.Width)) return false;
        }
        return true;
    }

    private bool AppendInterleaved()
    {
        for (var mcu = 0; mcu < frame.McusAcross; mcu++)
        {
            for (var i = 0; i < frame.Components.Length; i++)
            {
                var component = frame.Components[i];
                for (var down = 0; down < component.Down; down++)
                {
                    var first = (down * component.Stride) + (mcu * component.Across);
                    if (!AppendBlocks(i, first, component.Across)) return false;
                }
            }
        }
        return true;
    }

    private bool AppendBlocks(int index, int first, int count)
    {
        var component = frame.Components[index];
        var codes = GetCodes(index);
        ref var predicted = ref _predicted[index];
        for (var block = first; block < first + count; block++)
        {
            var difference = component.Dc[block] - predicted;
            predicted += difference;
            component.Dc[block] = 0;
            ref var nonZero = ref component.NonZero[block];
            var isWritten = nonZero == 0
                ? writer.AppendDcOnly(difference, codes)
                : writer.AppendBlock(difference, component.GetAc(block), nonZero, codes);
            if (!isWritten) return false;
            nonZero = 0;
        }
        return true;
    }
}
