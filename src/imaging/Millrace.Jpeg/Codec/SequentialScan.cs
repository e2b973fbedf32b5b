namespace Millrace.Jpeg.Codec;

/// <summary>Decodes a sequential scan with a sample precision of up to 12 bits (T.81 F.2).</summary>
/// <param name="components">The 1 to 4 components, in MCU order.</param>
/// <param name="dc">The DC table of each component.</param>
/// <param name="ac">The AC table of each component.</param>
/// <param name="parts">The entropy-coded data of each restart interval, including stuffed zeros.</param>
/// <param name="partMcus">The number of MCUs per restart interval, or 0 if there are no restart markers.</param>
/// <param name="mcusAcross">The number of MCUs per row.</param>
internal sealed class SequentialScan(
    Component[] components, HuffmanTable[] dc, HuffmanTable[] ac, IReadOnlyList<ReadOnlyMemory<byte>> parts,
    int partMcus, int mcusAcross) : IScan
{
    private const int ZeroRunSymbol = 0xF0;

    private readonly int[] _predicted = new int[components.Length];
    private ScanBitReader _bits;
    private int _part;
    private int _mcus;

    public bool Decode(int row)
    {
        if (components.Length > 1)
        {
            for (var mcu = 0; mcu < mcusAcross; mcu++)
            {
                if (!DecodeMcu(mcu)) return false;
            }
            return true;
        }
        var component = components[0];
        var rows = Math.Min(component.Down, component.Height - (row * component.Down));
        for (var i = 0; i < rows * component.Width; i++)
        {
            var block = (i / component.Width * component.Stride) + (i % component.Width);
            if (!BeginMcu() || !DecodeBlock(0, block)) return false;
        }
        return true;
    }

    public bool IsComplete() => _part == parts.Count - 1 && _bits.IsAtEnd(parts[_part].Length)
        && Array.TrueForAll(dc, table => !table.HasFailed) && Array.TrueForAll(ac, table => !table.HasFailed);

    private bool DecodeMcu(int mcu)
    {
        if (!BeginMcu()) return false;
        for (var i = 0; i < components.Length; i++)
        {
            var component = components[i];
            for (var y = 0; y < component.Down; y++)
            {
                var first = (y * component.Stride) + (mcu * component.Across);
                for (var x = 0; x < component.Across; x++)
                {
                    if (!DecodeBlock(i, first + x)) return false;
                }
            }
        }
        return true;
    }

    // Advances to the next restart interval if the current one is complete.
    private bool BeginMcu()
    {
        if (partMcus == 0 || _mcus++ < partMcus) return true;
        if (!_bits.IsAtEnd(parts[_part].Length) || ++_part == parts.Count) return false;
        (_bits, _mcus) = (default, 1);
        Array.Clear(_predicted);
        return true;
    }

    private bool DecodeBlock(int index, int block)
    {
        var (component, bits) = (components[index], _bits);
        var data = parts[_part].Span;
        bits.Fill(data);
        ref var predicted = ref _predicted[index];
        if (dc[index].Read(ref bits) is > 0 and var size) predicted += bits.ReadSigned(size);
        if (predicted is < short.MinValue or > short.MaxValue) return false;
        component.Dc[block] = (short)predicted;
        var coefficients = component.GetAc(block);
        for (var k = 1; k < Component.BlockSize; k++)
        {
            bits.Fill(data);
            var symbol = ac[index].Read(ref bits);
            if ((symbol & 0xF) == 0 && symbol != ZeroRunSymbol) break;
            k += symbol >> 4;
            if (symbol == ZeroRunSymbol) continue;
            if (k >= Component.BlockSize) return false;
            coefficients[k] = (short)bits.ReadSigned(symbol & 0xF);
            component.NonZero[block] |= 1UL << k;
        }
        _bits = bits;
        return bits.Count >= 0;
    }
}
