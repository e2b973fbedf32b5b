using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>Encodes sample planes as a baseline or progressive JPEG.</summary>
public sealed class PlanesEncoder : IDisposable
{
    private const int Side = Component.BlockSide;
    private const int Last = Component.BlockSize - 1;

    // A progressive file shows the luma coefficients up to this one, and then the colors, before the remaining detail.
    private const int CoarseLast = 2;

    private readonly PlanarImage _image;
    private readonly Plane[] _planes;
    private readonly bool _isOptimized;
    private readonly (int Across, int Down) _mcus;
    private readonly byte[][] _steps;
    private readonly BlockQuantizer[] _quantizers;
    private readonly short[] _coefficients = new short[Component.BlockSize];
    private readonly List<OutputScan> _scans = [];

    private PlanesEncoder(PlanarImage image, int quality, bool isOptimized)
    {
        (_image, _planes, _isOptimized) = (image, [.. image.Planes], isOptimized);
        _mcus = (CountBlocks(image.Width, image.Sampling), CountBlocks(image.Height, image.Sampling));
        _steps = [.. Enumerable.Range(0, image.IsGray ? 1 : 2).Select(i => QuantizationTables.Create(i > 0, quality))];
        _quantizers = [.. _steps.Select(steps => new BlockQuantizer(steps))];
        foreach (var plane in image.Planes) plane.RepeatEdges();
    }

    /// <summary>Encodes the planes and returns the JPEG file.</summary>
    /// <param name="quality">The quality on the libjpeg scale, 1 to 100.</param>
    /// <param name="optimised">
    /// Whether to compute optimal Huffman tables, which saves about 4%. Progressive files always have them.
    /// </param>
    public static byte[] Encode(PlanarImage image, int quality, bool optimised, bool isProgressive = false)
    {
        using var encoder = new PlanesEncoder(image, quality, optimised || isProgressive);
        if (isProgressive) encoder.QuantizeProgressive();
        else encoder.AddInterleavedScan(Last, encoder.Quantize);
        return JpegFileWriter.Write(image, encoder._steps, encoder._scans);
    }

    public void Dispose()
    {
        _scans.ForEach(scan => scan.Tokens.Dispose());
        foreach (var quantizer in _quantizers) quantizer.Dispose();
    }

    private static int CountBlocks(int length, int perMcu = 1) => Component.DivideRoundingUp(length, Side * perMcu);

    private int GetBlocksPerMcu(int component) => component == 0 ? _image.Sampling : 1;

    private OutputScan AddScan(int[] components, int first, int last)
    {
        var blocks = components.Sum(i => _mcus.Across * _mcus.Down * GetBlocksPerMcu(i) * GetBlocksPerMcu(i));
        _scans.Add(new(components, (first, last), new BlockTokens(blocks, _isOptimized)));
        return _scans[^1];
    }

    // Leaves the block's coefficients in _coefficients.
    private (int Dc, ulong NonZero) Quantize(int component, int x, int y)
    {
        var plane = _planes[component];
        var nonZero = _quantizers[component == 0 ? 0 : 1].Quantize(
            plane.RowAt(y * Side)[(x * Side)..], plane.Stride, _coefficients);
        return (_coefficients[0], nonZero);
    }

    // Adds a scan of all components, which contains either whole blocks or only their DC coefficients.
    private void AddInterleavedScan(int last, Func<int, int, int, (int Dc, ulong NonZero)> getBlock)
    {
        var predicted = new int[_image.Planes.Count];
        var tokens = AddScan([.. Enumerable.Range(0, predicted.Length)], 0, last).Tokens;
        for (var mcu = 0; mcu < _mcus.Across * _mcus.Down; mcu++)
        {
            var (row, column) = Math.DivRem(mcu, _mcus.Across);
            for (var i = 0; i < predicted.Length; i++)
            {
                for (int side = GetBlocksPerMcu(i), block = 0; block < side * side; block++)
                {
                    var (dc, nonZero) = getBlock(i, (column * side) + (block & 1), (row * side) + (block >> 1));
                    tokens.AddDc(i > 0, dc - predicted[i]);
                    if (last > 0) tokens.AddAc(i > 0, _coefficients, nonZero);
                    predicted[i] = dc;
                }
            }
        }
    }

    // Uses only spectral selection. Successive approximation would need another pass over the coefficients.
    private void QuantizeProgressive()
    {
        var coarse = AddScan([0], 1, CoarseLast);
        var colors = Enumerable.Range(1, _image.Planes.Count - 1).Select(i => AddScan([i], 1, Last)).ToList();
        var fine = AddScan([0], CoarseLast + 1, Last);
        short[][] dc = [QuantizeBands(0, coarse, fine), .. colors.Select((scan, i) => QuantizeBands(i + 1, scan))];
        AddInterleavedScan(0, (i, x, y) => (dc[i][(y * _mcus.Across * GetBlocksPerMcu(i)) + x], 0));
        _scans.Insert(0, _scans[^1]);
        _scans.RemoveAt(_scans.Count - 1);
    }

    // Returns the DC coefficients. A scan of one component omits the blocks that only fill up an MCU.
    private short[] QuantizeBands(int component, params OutputScan[] scans)
    {
        var (plane, side) = (_image.Planes[component], GetBlocksPerMcu(component));
        var (across, down, stride) = (CountBlocks(plane.Width), CountBlocks(plane.Height), _mcus.Across * side);
        var dc = new short[stride * _mcus.Down * side];
        for (var block = 0; block < dc.Length; block++)
        {
            var (y, x) = Math.DivRem(block, stride);
            var nonZero = Quantize(component, x, y).NonZero;
            dc[block] = _coefficients[0];
            if (x >= across || y >= down) continue;
            foreach (var scan in scans) scan.Tokens.AddBand(component > 0, _coefficients, nonZero, scan.Band);
        }
        foreach (var scan in scans) scan.Tokens.EndRun(component > 0);
        return dc;
    }
}
