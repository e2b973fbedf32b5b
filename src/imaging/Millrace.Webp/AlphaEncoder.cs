using System.Buffers.Binary;
using System.Numerics;

namespace Millrace.Webp;

/// <summary>
/// Writes the content of an ALPH chunk: the alpha channel as the green channel of a lossless image without a header
/// (RFC 9649, sections 2.7.1.2 and 3). The search for repetitions is greedy, so its time is linear in the pixels.
/// </summary>
public static class AlphaEncoder
{
    private const int Literals = 256;
    private const int LengthCodes = 24;
    private const int DistanceCodes = 40;
    private const int LengthMax = 4096;
    private const int NeighborCodes = 120;
    private const int DistanceMax = (1 << 20) - NeighborCodes;
    private const int HashBits = 14;

    // Shorter copies cost more bits than their literals.
    private const int NearLengthMin = 4;
    private const int FarLengthMin = 8;

    private const byte Lossless = 1;
    private const byte GradientFilter = 3 << 2;

    public static byte[] Encode(ReadOnlySpan<byte> alpha, int width)
    {
        var plain = Write(Lossless, alpha, width);
        var filtered = Write(Lossless | GradientFilter, Filter(alpha, width), width);
        return filtered.Length < plain.Length ? filtered : plain;
    }

    private static byte[] Filter(ReadOnlySpan<byte> alpha, int width)
    {
        var residuals = alpha.ToArray();
        for (var x = 1; x < width; x++) residuals[x] -= alpha[x - 1];
        for (var start = width; start < alpha.Length; start += width)
        {
            ReadOnlySpan<byte> above = alpha.Slice(start - width, width), row = alpha.Slice(start, width);
            var target = residuals.AsSpan(start, width);
            target[0] -= above[0];
            for (var x = 1; x < width; x++)
                target[x] -= (byte)Math.Clamp(row[x - 1] + above[x] - above[x - 1], 0, byte.MaxValue);
        }
        return residuals;
    }

    private static byte[] Write(byte header, ReadOnlySpan<byte> samples, int width)
    {
        var tokens = FindTokens(samples, width);
        var (greens, distances) = (new int[Literals + LengthCodes], new int[DistanceCodes]);
        foreach (var (value, distance) in tokens)
        {
            greens[distance == 0 ? value : Literals + Split(value).Symbol]++;
            if (distance != 0) distances[Split(distance).Symbol]++;
        }

        var bits = new BitWriter();
        bits.Write(header, 8);
        // No transform, no color cache and one group of codes.
        bits.Write(0, 3);
        var green = PrefixCode.Write(bits, greens);
        for (var unused = 0; unused < 3; unused++) PrefixCode.Write(bits, [1]);
        var far = PrefixCode.Write(bits, distances);
        foreach (var (value, distance) in tokens)
        {
            if (distance == 0)
            {
                green.WriteSymbol(bits, value);
                continue;
            }
            WriteNumber(bits, green, Literals, value);
            WriteNumber(bits, far, 0, distance);
        }
        return bits.ToArray();
    }

    // A token is a literal with the distance 0, or a length with a distance code.
    private static List<(int Value, int Distance)> FindTokens(ReadOnlySpan<byte> samples, int width)
    {
        List<(int, int)> tokens = [];
        var recent = new int[1 << HashBits];
        // The first distance codes mean the pixels above, to the left, above left and above right.
        ReadOnlySpan<int> neighbors = [width, 1, width + 1, Math.Max(1, width - 1)];
        for (var at = 0; at < samples.Length;)
        {
            var (length, code) = (NearLengthMin - 1, 0);
            for (var i = 0; i < neighbors.Length; i++)
            {
                if (Match(samples, at, neighbors[i]) is var near && near > length) (length, code) = (near, i + 1);
            }
            var distance = Remember(samples, at, recent);
            if (Match(samples, at, distance) is var far && far >= length + FarLengthMin - NearLengthMin)
                (length, code) = (far, distance + NeighborCodes);
            tokens.Add(code == 0 ? (samples[at], 0) : (length, code));
            at += code == 0 ? 1 : length;
        }
        return tokens;
    }

    // Returns the distance to the last token that probably began with the same samples.
    private static int Remember(ReadOnlySpan<byte> samples, int at, int[] recent)
    {
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(samples[at..], out var start)) return 0;
        ref var slot = ref recent[(start * 0x9E37_79B9_7F4A_7C15) >> (64 - HashBits)];
        (var distance, slot) = (at - slot, at);
        return distance <= DistanceMax ? distance : 0;
    }

    private static int Match(ReadOnlySpan<byte> samples, int at, int distance) =>
        distance == 0 || distance > at || samples[at] != samples[at - distance]
            ? 0
            : samples[at..Math.Min(at + LengthMax, samples.Length)].CommonPrefixLength(samples[(at - distance)..]);

    private static void WriteNumber(BitWriter bits, PrefixCode code, int firstSymbol, int number)
    {
        var (symbol, extraBits) = Split(number);
        code.WriteSymbol(bits, firstSymbol + symbol);
        bits.Write((number - 1) & ((1 << extraBits) - 1), extraBits);
    }

    // The symbol of a length or a distance encodes its two highest bits. The other bits follow it.
    private static (int Symbol, int ExtraBits) Split(int number)
    {
        if (--number < 4) return (number, 0);
        var extraBits = BitOperations.Log2((uint)number) - 1;
        return ((2 * extraBits) + (number >> extraBits), extraBits);
    }
}
