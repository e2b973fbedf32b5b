using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>Encodes sample planes as a baseline JPEG.</summary>
public sealed class PlanesEncoder
{
    private const int Side = Component.BlockSide;
    private const int Overhead = 1024;

    /// <summary>An upper bound on the encoded bytes per pixel, at quality 100 without chroma subsampling.</summary>
    private const int PixelBytesMax = 12;

    private static readonly HuffmanCodes[] StandardCodes =
    [
        StandardHuffmanCodes.Luminance.DcCodes, StandardHuffmanCodes.Luminance.AcCodes,
        StandardHuffmanCodes.Chrominance.DcCodes, StandardHuffmanCodes.Chrominance.AcCodes,
    ];

    private readonly Plane[] _planes;
    private readonly int _sampling;
    private readonly BlockQuantizer[] _quantizers;
    private readonly int[] _predicted;
    private readonly byte[][] _steps;
    private readonly short[] _coefficients = new short[Component.BlockSize];

    private PlanesEncoder(PlanarImage image, int quality)
    {
        (_planes, _sampling) = ([.. image.Planes], image.Sampling);
        var tables = Enumerable.Range(0, Math.Min(2, _planes.Length));
        _steps = [.. tables.Select(i => QuantizationTables.Create(i > 0, quality))];
        _quantizers = [.. _steps.Select(steps => new BlockQuantizer(steps))];
        _predicted = new int[_planes.Length];
    }

    /// <summary>Encodes the planes and returns the JPEG file.</summary>
    /// <param name="quality">The quality on the libjpeg scale, 1 to 100.</param>
    /// <param name="optimised">Whether to compute optimal Huffman tables, which saves about 4%.</param>
    public static byte[] Encode(PlanarImage image, int quality, bool optimised)
    {
        var encoder = new PlanesEncoder(image, quality);
        var (width, height) = (image.Width, image.Height);
        using var tokens = new BlockTokens(CountBlocks(width) * CountBlocks(height) * 2);
        encoder.Quantize(tokens);
        // The padding of the last blocks is encoded too.
        var padded = (width + (2L * Side)) * (height + (2 * Side));
        var bytesMax = Math.Min((padded * PixelBytesMax) + (64 * Overhead), Array.MaxLength);
        var writer = new SequentialWriter(Overhead + (width * height / 2), (int)bytesMax);
        var codes = Enumerable.Range(0, 2 * encoder._steps.Length)
            .Select(i => optimised ? OptimalCodes.Build(tokens.GetFrequencies(i)) : StandardCodes[i]).ToArray();
        var isWritten = writer.Append(encoder.BuildHeaders(codes)) && tokens.Write(codes, writer) && writer.EndScan()
            && writer.Append([0xFF, 0xD9]);
        if (!isWritten) throw new InvalidOperationException("The encoded JPEG exceeded its maximum possible size.");
        return writer.ToArray();
    }

    private static int CountBlocks(int length) => Component.DivideRoundingUp(length, Side);

    private void Quantize(BlockTokens tokens)
    {
        foreach (var plane in _planes) plane.RepeatEdges();
        var mcu = Side * _sampling;
        var (across, down) =
            (Component.DivideRoundingUp(_planes[0].Width, mcu), Component.DivideRoundingUp(_planes[0].Height, mcu));
        for (var row = 0; row < down; row++)
        {
            for (var column = 0; column < across; column++)
            {
                for (var i = 0; i < _planes.Length; i++) QuantizeMcu(i, row, column, tokens);
            }
        }
    }

    private void QuantizeMcu(int index, int row, int column, BlockTokens tokens)
    {
        var blocks = index == 0 ? _sampling : 1;
        var (plane, coefficients) = (_planes[index], _coefficients);
        for (var y = row * blocks; y < (row + 1) * blocks; y++)
        {
            for (var x = column * blocks; x < (column + 1) * blocks; x++)
            {
                var pixels = plane.RowAt(y * Side)[(x * Side)..];
                var nonZero = _quantizers[index == 0 ? 0 : 1].Quantize(pixels, plane.Stride, coefficients);
                tokens.Add(index > 0, coefficients[0] - _predicted[index], coefficients, nonZero);
                _predicted[index] = coefficients[0];
            }
        }
    }

    private byte[] BuildHeaders(HuffmanCodes[] codes)
    {
        var (width, height) = (_planes[0].Width, _planes[0].Height);
        var count = (byte)_planes.Length;
        var sampling = (byte)((_sampling << 4) | _sampling);
        byte[] steps =
            [.. _steps.SelectMany((one, i) => Zigzag.NaturalOrder.Select(place => one[place]).Prepend((byte)i))];
        byte[] tables = [.. codes.SelectMany((one, i) => one.Table.Prepend((byte)(((i & 1) << 4) | (i >> 1))))];
        var frame = _planes.SelectMany(
            (_, i) => new[] { (byte)(i + 1), i == 0 ? sampling : (byte)0x11, GetTableSelector(i, 1) });
        var scan = _planes.SelectMany((_, i) => new[] { (byte)(i + 1), GetTableSelector(i, 0x11) });
        return
        [
            0xFF, 0xD8,
            .. BuildSegment(0xDB, steps),
            .. BuildSegment(0xC0,
            [
                8, (byte)(height >> 8), (byte)height, (byte)(width >> 8), (byte)width, count,
                .. frame,
            ]),
            .. BuildSegment(0xC4, tables),
            .. BuildSegment(0xDA, [count, .. scan, 0, Component.BlockSize - 1, 0]),
        ];
    }

    private static byte GetTableSelector(int component, byte color) => component == 0 ? (byte)0 : color;

    private static byte[] BuildSegment(byte code, byte[] body) =>
        [0xFF, code, (byte)((body.Length + 2) >> 8), (byte)(body.Length + 2), .. body];
}
