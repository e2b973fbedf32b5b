using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Tests;
using Millrace.Jpeg.Codec;

namespace Millrace.Jpeg.Tests.Codec;

/// <summary>
/// What it takes and what it leaves alone; that the pixels stay the same is shown by decoders, in the kernel's tests.
/// </summary>
public sealed class SequentialTranscoderTests
{
    private static readonly byte[][] Seeds = [.. Corpus.FuzzSeeds("jpeg")];
    private static readonly byte[] Small = Seeds.MinBy(seed => seed.Length)!;

    public static TheoryData<string> Progressive() => ["p09-umang.jpg", "p15-greentock.jpg"];

    [Theory]
    [MemberData(nameof(Progressive))]
    public void Rewrite_OfAPhotograph_IsSequentialAndOfTheSameSides(string name)
    {
        var source = Corpus.Read(name);

        AssertRewritten(source, SequentialTranscoder.Rewrite(source));
    }

    [Fact]
    public void Rewrite_OfWhatFuzzingStartsFrom_IsSequential() =>
        Assert.All(Seeds, seed => AssertRewritten(seed, SequentialTranscoder.Rewrite(seed)));

    [Fact]
    public void Rewrite_OfASequentialFile_IsLeftAlone()
    {
        Assert.Null(SequentialTranscoder.Rewrite(Corpus.Read("p07-seeding.jpg")));
        Assert.All(Seeds, seed => Assert.Null(SequentialTranscoder.Rewrite(SequentialTranscoder.Rewrite(seed)!)));
    }

    [Fact]
    public void Rewrite_WhenAnythingIsMissingAtTheEnd_IsLeftAlone()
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
    public void Rewrite_WhenALastBitIsNeverTold_IsLeftAlone()
    {
        // The last scan is a refinement in every encoder's script.
        foreach (var seed in Seeds)
        {
            var last = seed.AsSpan().LastIndexOf<byte>([0xFF, 0xDA]);

            Assert.Null(SequentialTranscoder.Rewrite([.. seed.AsSpan(0, last), 0xFF, 0xD9]));
        }
    }

    [Fact]
    public void Rewrite_WhenFewBytesStandBehindAScan_DropsThem()
    {
        Assert.Equal(SequentialTranscoder.Rewrite(Small), SequentialTranscoder.Rewrite(WithStray(3)));
        Assert.Null(SequentialTranscoder.Rewrite(WithStray(9)));
    }

    private static byte[] WithStray(int count) =>
        [.. Small.AsSpan(0, Small.Length - 2), .. Enumerable.Repeat((byte)0x55, count), 0xFF, 0xD9];

    [Fact]
    public void Rewrite_WhenThereAreRestarts_IsLeftAlone()
    {
        byte[] restarting = [0xFF, 0xD8, 0xFF, 0xDD, 0, 4, 0, 8, .. Small.AsSpan(2)];

        Assert.Null(SequentialTranscoder.Rewrite(restarting));
    }

    [Fact]
    public void Rewrite_KeepsWhatStandsBeforeTheFirstScan()
    {
        byte[] noted = [0xFF, 0xD8, 0xFF, 0xFE, 0, 7, .. "Hello"u8, .. Small.AsSpan(2)];

        var rewritten = SequentialTranscoder.Rewrite(noted);

        Assert.NotNull(rewritten);
        byte[] without = [.. rewritten.AsSpan(0, 2), .. rewritten.AsSpan(11)];
        Assert.Equal(SequentialTranscoder.Rewrite(Small), without);
        Assert.Equal(noted[..11], rewritten[..11]);
    }

    [Fact]
    public void Rewrite_WhenBytesAreMutated_IsAlwaysSound() =>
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
        var (before, after) = (HeaderProbe.Read(source).Header, HeaderProbe.Read(rewritten).Header);
        Assert.Equal(before! with { Progressive = false, Scans = 1 }, after);
    }
}
