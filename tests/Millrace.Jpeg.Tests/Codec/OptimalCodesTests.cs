using CsCheck;
using Millrace.Jpeg.Codec;

namespace Millrace.Jpeg.Tests.Codec;

public sealed class OptimalCodesTests
{
    [Fact]
    public void Build_WithAnyFrequencies_ProducesDecodableCodes() =>
        Gen.Select(Gen.Int[0, 255], Gen.Int[1, 3_000_000]).Array[1, 255].Sample(
            all =>
            {
                var frequencies = new int[OptimalCodes.FrequencyCount];
                // Squaring makes some symbols so rare that their codes must be shortened to the 16-bit limit.
                foreach (var (symbol, count) in all) frequencies[symbol] = 1 + (int)((long)count * count / 9_000_000);
                var used = Enumerable.Range(0, 256).Where(symbol => frequencies[symbol] > 0).ToArray();

                var codes = OptimalCodes.Build(frequencies);

                var table = HuffmanTable.Create(codes.Table.AsSpan(0, 16), codes.Table.AsSpan(16));
                Assert.NotNull(table);
                Assert.Equal(used, codes.Table.Skip(16).Select(symbol => (int)symbol).Order());
                foreach (var symbol in used)
                {
                    var code = codes[symbol];
                    Assert.Equal((code.Length << 8) | symbol, table.Find(code.Bits << (16 - code.Length)));
                }
            },
            iter: 500);

    [Fact]
    public void Build_GivesFrequentSymbolsShorterCodes()
    {
        var frequencies = new int[OptimalCodes.FrequencyCount];
        (frequencies[3], frequencies[8], frequencies[0]) = (1000, 10, 100);

        var codes = OptimalCodes.Build(frequencies);

        Assert.Equal((1, 2, 3), (codes[3].Length, codes[0].Length, codes[8].Length));
    }
}
