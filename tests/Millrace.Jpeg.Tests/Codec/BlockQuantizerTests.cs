using System.Runtime.Intrinsics;
using CsCheck;
using Millrace.Jpeg.Codec;

namespace Millrace.Jpeg.Tests.Codec;

public sealed class BlockQuantizerTests
{
    [Fact]
    public void Quantize_MatchesReferenceWithDeadZone() => Gen.Select(Gen.Byte.Array[64], Gen.Int[1, 100]).Sample(
        (pixels, quality) =>
        {
            var (steps, found) = (QuantizationTables.Create(isColor: false, quality), new short[64]);
            using var quantizer = new BlockQuantizer(steps);

            var nonZero = quantizer.Quantize(pixels, 8, found);

            for (var number = 0; number < 64; number++)
            {
                var (place, value) = (Zigzag.NaturalOrder[number], found[BlockQuantizer.CoefficientIndices[number]]);
                var exact = pixels.Select((pixel, i) => (pixel - 128) * Basis(place, i)).Sum() / steps[place];
                if (number > 0 && Math.Abs(exact) < 0.619) Assert.Equal(0, value);
                else Assert.Equal(exact, value, tolerance: number > 0 && value == 0 ? 0.621 : 0.501);
                Assert.Equal(number > 0 && value != 0, ((nonZero >> number) & 1) == 1);
            }
        },
        iter: 300);

    [Fact]
    public void Quantize_WithExtremePatterns_FitsInTenBits()
    {
        using var quantizer = new BlockQuantizer(QuantizationTables.Create(isColor: false, 100));
        var found = new short[64];
        for (var place = 1; place < 64; place++)
        {
            byte[] pixels = [.. Enumerable.Range(0, 64).Select(i => (byte)(Basis(place, i) > 0 ? 255 : 0))];

            quantizer.Quantize(pixels, 8, found);

            Assert.InRange(found.Skip(1).Max(value => Math.Abs((int)value)), 800, 1023);
        }
    }

    [Fact]
    public void BlockDecoder_MatchesReference() =>
        Gen.Select(Gen.Short[-50, 50].Array[BlockGroup.Length], Gen.UShort[1, 20].Array[64]).Sample(
            (levels, steps) =>
            {
                BlockGroup group = default;
                levels.CopyTo((Span<short>)group);
                var found = new Vector256<float>[64];
                using var decoder = new BlockDecoder(steps);

                decoder.Decode(ref group, found, 8);

                for (var i = 0; i < BlockGroup.Length; i++)
                {
                    var exact = Zigzag.NaturalOrder.Select(
                        (place, number) => levels[(8 * number) + (i % 8)] * steps[number] * Basis(place, i / 8)).Sum();
                    Assert.Equal(exact, found[i / 8][i % 8], tolerance: 0.01);
                    Assert.Equal(0, group[i]);
                }
            },
            iter: 20);

    // The DCT basis function from ITU-T T.81, section A.3.3.
    private static double Basis(int place, int pixel) => Wave(place / 8, pixel / 8) * Wave(place % 8, pixel % 8);

    private static double Wave(int frequency, int at) =>
        Math.Cos((at + 0.5) * frequency * Math.PI / 8) / (frequency == 0 ? Math.Sqrt(8) : 2);
}
