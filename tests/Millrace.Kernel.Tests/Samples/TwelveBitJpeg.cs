namespace Millrace.Kernel.Tests.Samples;

/// <summary>
/// Writes 12-bit grayscale or YCbCr JPEG files, either sequential or progressive with spectral selection.
/// </summary>
internal sealed class TwelveBitJpeg
{
    private const int DcBits = 5;
    private const int AcBits = 8;
    private const int Step = 3;

    private static readonly byte[] AcSymbols =
        [.. Enumerable.Range(0, 256).Select(symbol => (byte)symbol).Where(symbol => (symbol & 0xF) < 15)];

    private static readonly (int X, int Y)[] Zigzag = [.. Enumerable.Range(0, 15).SelectMany(Diagonal)];

    private readonly List<byte> _file = [0xFF, 0xD8];
    private readonly List<bool> _bits = [];

    /// <summary>Encodes an image. The pixel data is padded to whole blocks.</summary>
    /// <param name="planes">For each component, a function that returns a pixel's value from 0 to 4095.</param>
    /// <param name="isProgressive">Whether to write a DC scan followed by one AC scan per component.</param>
    /// <param name="restart">The restart interval in blocks, or 0 for no restart markers.</param>
    public static byte[] Create(
        int width, int height, Func<int, int, double>[] planes, bool isProgressive = false, int restart = 0)
    {
        var jpeg = new TwelveBitJpeg();
        jpeg.Begin(width, height, planes.Length, isProgressive, restart);
        var (across, down) = ((width + 7) / 8, (height + 7) / 8);
        var blocks = planes.Select(plane => Enumerable.Range(0, across * down)
            .Select(i => Block(plane, i % across * 8, i / across * 8)).ToArray()).ToArray();
        if (isProgressive)
        {
            jpeg.Scan(blocks, [.. Enumerable.Range(0, planes.Length)], 0, 0, restart);
            for (var i = 0; i < planes.Length; i++) jpeg.Scan(blocks, [i], 1, 63, restart);
        }
        else
        {
            jpeg.Scan(blocks, [.. Enumerable.Range(0, planes.Length)], 0, 63, restart);
        }
        return [.. jpeg._file, 0xFF, 0xD9];
    }

    private void Begin(int width, int height, int count, bool isProgressive, int restart)
    {
        _file.AddRange([0xFF, 0xDB, 0, 131, 0x10]);
        _file.AddRange(Enumerable.Repeat<byte[]>([0, Step], 64).SelectMany(step => step));
        _file.AddRange([0xFF, 0xC4, 0, 35, 0, 0, 0, 0, 0, 16, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        _file.AddRange(Enumerable.Range(0, 16).Select(size => (byte)size));
        _file.AddRange([0xFF, 0xC4, 1, 3, 0x10, 0, 0, 0, 0, 0, 0, 0, 240, 0, 0, 0, 0, 0, 0, 0, 0, .. AcSymbols]);
        if (restart > 0) _file.AddRange([0xFF, 0xDD, 0, 4, 0, (byte)restart]);
        _file.AddRange([0xFF, (byte)(isProgressive ? 0xC2 : 0xC1), 0, (byte)(8 + (3 * count)), 12]);
        _file.AddRange([(byte)(height >> 8), (byte)height, (byte)(width >> 8), (byte)width, (byte)count]);
        for (var i = 1; i <= count; i++) _file.AddRange([(byte)i, 0x11, 0]);
    }

    private void Scan(int[][][] blocks, int[] which, int first, int last, int restart)
    {
        _file.AddRange([0xFF, 0xDA, 0, (byte)(6 + (2 * which.Length)), (byte)which.Length]);
        foreach (var i in which) _file.AddRange([(byte)(i + 1), 0]);
        _file.AddRange([(byte)first, (byte)last, 0]);
        var before = new int[blocks.Length];
        for (var i = 0; i < blocks[0].Length; i++)
        {
            if (restart > 0 && i > 0 && i % restart == 0)
            {
                Flush();
                _file.AddRange([0xFF, (byte)(0xD0 + (((i / restart) - 1) % 8))]);
                Array.Clear(before);
            }
            foreach (var component in which)
            {
                var block = blocks[component][i];
                if (first == 0) Dc(block[0] - before[component]);
                before[component] = block[0];
                if (last > 0) Ac(block);
            }
        }
        Flush();
    }

    private void Dc(int difference)
    {
        var size = Size(difference);
        Put(size, DcBits);
        Signed(difference, size);
    }

    private void Ac(int[] block)
    {
        var run = 0;
        for (var k = 1; k < 64; k++)
        {
            if (block[k] == 0)
            {
                run++;
                continue;
            }
            for (; run > 15; run -= 16) Put(Array.IndexOf(AcSymbols, (byte)0xF0), AcBits);
            var size = Size(block[k]);
            Put(Array.IndexOf(AcSymbols, (byte)((run << 4) | size)), AcBits);
            Signed(block[k], size);
            run = 0;
        }
        if (run > 0) Put(0, AcBits);
    }

    private void Signed(int value, int size) => Put(value > 0 ? value : value + (1 << size) - 1, size);

    private void Put(int value, int count)
    {
        for (var bit = count - 1; bit >= 0; bit--) _bits.Add((value >> bit & 1) == 1);
    }

    private void Flush()
    {
        while (_bits.Count % 8 != 0) _bits.Add(true);
        foreach (var octet in _bits.Chunk(8))
        {
            var value = octet.Aggregate(0, (sum, bit) => (sum * 2) + (bit ? 1 : 0));
            _file.Add((byte)value);
            if (value == 0xFF) _file.Add(0);
        }
        _bits.Clear();
    }

    private static int Size(int value) => 32 - int.LeadingZeroCount(Math.Abs(value));

    // Computes the quantized DCT coefficients (ITU-T T.81, section A.3.3) in zigzag order.
    private static int[] Block(Func<int, int, double> plane, int left, int top) => [.. Zigzag.Select(at =>
    {
        var sum = 0.0;
        for (var i = 0; i < 64; i++)
        {
            var (x, y) = (i % 8, i / 8);
            sum += (plane(left + x, top + y) - 2048) * Wave(x, at.X) * Wave(y, at.Y);
        }
        return (int)Math.Round(sum / 4 / Step);
    })];

    private static double Wave(int place, int frequency) =>
        Math.Cos(((2 * place) + 1) * frequency * Math.PI / 16) * (frequency == 0 ? Math.Sqrt(0.5) : 1);

    private static IEnumerable<(int X, int Y)> Diagonal(int sum)
    {
        var places = Enumerable.Range(0, 8).Select(y => (X: sum - y, Y: y)).Where(at => at.X is >= 0 and < 8);
        return sum % 2 == 0 ? places.Reverse() : places;
    }
}
