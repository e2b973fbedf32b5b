using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Webp;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>
/// Mutates real and synthetic headers at random and checks that the probe always returns a valid outcome.
/// </summary>
public sealed class HeaderProbeFuzzTests
{
    private const int Mutations = 200_000;
    private const int HeadSize = 2048;

    private static readonly byte[][] Seeds =
    [
        .. Corpus.Names.Select(name => Corpus.ReadPrefix(name, HeadSize)),
        .. Corpus.FuzzSeeds("probe"),
        TestHeaders.Jpeg(10, 10, 0xC2, 20),
        TestHeaders.Png(10, 10),
        TestHeaders.Webp(TestHeaders.WebpCanvas(20, 10, 2), TestHeaders.Chunk("ANMF", new byte[30])),
        TestHeaders.Webp(TestHeaders.WebpLossless(20, 10)),
        TestHeaders.GifScreen(20, 10).Raw(TestHeaders.GifFrame(0, 0, 20, 10, 0xC0)).Raw(
            TestHeaders.GifFrame(1, 1, 2, 2)),
        TestHeaders.Tiff(true, 5, 20, 10, true),
        TestHeaders.Tiff(false, 5, 20, 10, false),
        TestHeaders.Avif(
            new ByteBuilder().Raw(TestHeaders.SpatialExtents(20, 10)).Raw(TestHeaders.SpatialExtents(9, 9)), 1, 2),
    ];

    [Fact(Timeout = 10_000)]
    public async Task Read_WithFuzzSeeds_ReturnsValidOutcome()
    {
        var seeds = Corpus.FuzzSeeds("probe");

        var outcomes = await Task.Run(() => seeds.Select(seed => HeaderProbe.Read(seed)).ToList(),
            TestContext.Current.CancellationToken);

        Assert.NotEmpty(outcomes);
        Assert.All(outcomes, ProbeAssert.Valid);
    }

    [Fact(Timeout = 60_000)]
    public async Task Read_WithMutatedHeaders_ReturnsValidOutcome()
    {
        var random = new Random(20_261_122);

        var refused = await Task.Run(() => CountRejected(random), TestContext.Current.CancellationToken);

        // Both accepted and rejected inputs must be common, or the mutations would not exercise the parsers.
        Assert.InRange(refused, Mutations / 10, Mutations * 9 / 10);
    }

    [Fact]
    public void Read_WithArbitraryBytesAfterSignature_ReturnsValidOutcome() =>
        Gen.Select(Gen.Int[0, Seeds.Length - 1], Gen.Int[2, 40], Gen.Byte.Array[0, 300])
            .Sample(
                (seed, kept, rest) => ProbeAssert.Valid(HeaderProbe.Read([.. Seeds[seed].Take(kept), .. rest])),
                iter: 100_000);

    private static int CountRejected(Random random)
    {
        var refused = 0;
        for (var i = 0; i < Mutations; i++)
        {
            var bytes = Mutate(random, Seeds[random.Next(Seeds.Length)]);
            var outcome = HeaderProbe.Read(bytes);
            ProbeAssert.Valid(outcome);
            if (outcome.Value is { } header) RunLaterSteps(bytes, header);
            if (outcome.Error?.Failure is not null) refused++;
        }
        return refused;
    }

    /// <summary>Runs the later parsing steps on an image that the probe accepted. No step may throw.</summary>
    private static void RunLaterSteps(byte[] bytes, ImageHeader header)
    {
        HeaderProbe.ReadColor(bytes, header.Format);
        Assert.True(ShapeProbe.AddShape(header, bytes).Shape is null or { Width: > 0, Height: > 0 });
        ContentHeuristics.IsOpaquePhotograph(bytes, header);
        var repaired = header.Format switch
        {
            ImageFormat.Jpeg => JpegRepair.Apply(bytes),
            ImageFormat.Gif => GifCanvas.InsertFrame(GifRepair.Apply(bytes)) ?? bytes,
            ImageFormat.Tiff => RelabelTiff(bytes),
            ImageFormat.Webp => WebpRepair.Apply(bytes),
            _ => bytes,
        };
        // A repair preserves the format and dimensions, and a repaired JPEG needs no further repair.
        var again = HeaderProbe.Read(repaired).Value;
        Assert.Equal((header.Format, header.Width, header.Height), (again?.Format, again?.Width, again?.Height));
        if (header.Format == ImageFormat.Jpeg) Assert.Same(repaired, JpegRepair.Apply(repaired));
    }

    // Relabeling changes the declared dimensions, so its result is not compared.
    private static byte[] RelabelTiff(byte[] bytes)
    {
        var pages = TiffLayout.ReadPages(bytes, first: 0, count: 3).FindAll(page => TiffSupport.Check(page) is null);
        Assert.Equal(bytes.Length, TiffRelabeling.Apply(bytes, pages).Length);
        return bytes;
    }

    /// <summary>Applies one to eight bit flips, overwrites, truncations or splices.</summary>
    private static byte[] Mutate(Random random, byte[] seed)
    {
        var bytes = seed.ToArray();
        for (var steps = random.Next(1, 9); steps > 0 && bytes.Length > 0; steps--)
        {
            var at = random.Next(bytes.Length);
            bytes = random.Next(8) switch
            {
                0 => bytes[..at],
                1 => Splice(random, bytes, at),
                2 or 3 => Overwrite(random, bytes, at),
                _ => Flip(random, bytes, at),
            };
        }
        return bytes;
    }

    private static byte[] Flip(Random random, byte[] bytes, int at)
    {
        bytes[random.Next(2) == 0 ? at : at % 64] ^= (byte)(1 << random.Next(8));
        return bytes;
    }

    private static byte[] Overwrite(Random random, byte[] bytes, int at)
    {
        byte[] extremes = [0, 1, 0x7F, 0x80, 0xFE, 0xFF];
        var number = bytes.AsSpan(at, Math.Min(random.Next(1, 9), bytes.Length - at));
        number.Fill(extremes[random.Next(extremes.Length)]);
        // Values near an extreme, in either byte order, are the most likely to cause an overflow.
        number[random.Next(2) == 0 ? 0 : ^1] -= (byte)random.Next(16);
        return bytes;
    }

    private static byte[] Splice(Random random, byte[] bytes, int at)
    {
        var other = Seeds[random.Next(Seeds.Length)];
        var from = random.Next(other.Length);
        return [.. bytes.AsSpan(0, at), .. other.AsSpan(from, random.Next(other.Length - from))];
    }
}
