using CsCheck;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Tests;
using Millrace.Jpeg.Codec;

namespace Millrace.Jpeg.Tests.Codec;

/// <summary>
/// Tests which files the transcoder accepts. The kernel tests use a decoder to verify that the pixels are unchanged.
/// </summary>
public sealed class SequentialTranscoderTests
{
    private static readonly byte[][] Seeds = [.. Corpus.FuzzSeeds("jpeg")];
    private static readonly byte[] Small = Seeds.MinBy(seed => seed.Length)!;

    public static TheoryData<string> Progressive() => ["p09-umang.jpg", "p15-greentock.jpg"];

    [Theory]
    [MemberData(nameof(Progressive))]
    public void Rewrite_WithPhotograph_ProducesSequentialJpegOfSameSize(string name)
    {
        var source = Corpus.Read(name);

        AssertRewritten(source, SequentialTranscoder.Rewrite(source));
    }

    [Fact]
    public void Rewrite_WithFuzzSeeds_ProducesSequentialJpeg() =>
        Assert.All(Seeds, seed => AssertRewritten(seed, SequentialTranscoder.Rewrite(seed)));

    [Fact]
    public void Rewrite_WithSequentialJpeg_ReturnsNull()
    {
        Assert.Null(SequentialTranscoder.Rewrite(Corpus.Read("p07-seeding.jpg")));
        Assert.All(Seeds, seed => Assert.Null(SequentialTranscoder.Rewrite(SequentialTranscoder.Rewrite(seed)!)));
    }

    [Fact]
    public void Rewrite_WhenTruncated_ReturnsNull()
    {
        foreach (var seed in Seeds)
        {
            for (var length = 0; length < seed.Length; length++)
            {
                Assert.Null(
                    SequentialTranscoder.Rewrite(seed[..length]));
            }
        }
    }

    [Fact]
    public void Rewrite_WithoutFinalRefinementScan_ReturnsNull()
    {
        // In the scan script of every encoder, the last scan is a refinement scan.
        foreach (var seed in Seeds)
        {
            var last = seed.AsSpan().LastIndexOf<byte>([0xFF, 0xDA]);

            Assert.Null(SequentialTranscoder.Rewrite([.. seed.AsSpan(0, last), 0xFF, 0xD9]));
        }
    }

    [Fact]
    public void Rewrite_WithFewExtraBytesAfterScan_DropsThem()
    {
        Assert.NotNull(SequentialTranscoder.Rewrite(Small));
        Assert.Equal(SequentialTranscoder.Rewrite(Small), SequentialTranscoder.Rewrite(WithStray(3)));
        Assert.Null(SequentialTranscoder.Rewrite(WithStray(9)));
    }

    private static byte[] WithStray(int count) =>
        [.. Small.AsSpan(0, Small.Length - 2), .. Enumerable.Repeat((byte)0x55, count), 0xFF, 0xD9];

    [Fact]
    public void Rewrite_WithRestartInterval_ReturnsNull()
    {
        byte[] restarting = [0xFF, 0xD8, 0xFF, 0xDD, 0, 4, 0, 8, .. Small.AsSpan(2)];

        Assert.Null(SequentialTranscoder.Rewrite(restarting));
    }

    [Fact]
    public void Rewrite_PreservesSegmentsBeforeFirstScan()
    {
        byte[] noted = [0xFF, 0xD8, 0xFF, 0xFE, 0, 7, .. "Hello"u8, .. Small.AsSpan(2)];

        var rewritten = SequentialTranscoder.Rewrite(noted);

        Assert.NotNull(rewritten);
        byte[] without = [.. rewritten.AsSpan(0, 2), .. rewritten.AsSpan(11)];
        Assert.Equal(SequentialTranscoder.Rewrite(Small), without);
        Assert.Equal(noted[..11], rewritten[..11]);
    }

    [Fact]
    public void Rewrite_WithMutatedBytes_ReturnsValidJpegOrNull() =>
        Gen.Select(Gen.Int[0, Seeds.Length - 1], Gen.Select(Gen.Int[0, 2000], Gen.Byte).Array[1, 4])
            .Sample(
                (seed, changes) =>
                {
                    var source = Seeds[seed].ToArray();
                    foreach (var (at, value) in changes) source[at % source.Length] = value;

                    if (SequentialTranscoder.Rewrite(source) is { } rewritten) AssertRewritten(source, rewritten);
                },
                iter: 50_000);

    private static void AssertRewritten(byte[] source, byte[]? rewritten)
    {
        Assert.NotNull(rewritten);
        var (before, after) = (HeaderProbe.Read(source).Value, HeaderProbe.Read(rewritten).Value);
        Assert.Equal(before! with { Progressive = false, Scans = 1 }, after);
    }
}
