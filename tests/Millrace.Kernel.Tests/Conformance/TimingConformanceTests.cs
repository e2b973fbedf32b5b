using System.Buffers.Binary;
using ImageMagick;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Checks that one loop of an animation takes the same time in a browser after every conversion.</summary>
[Trait("Suite", "engines")]
public sealed class TimingConformanceTests(Kernels kernels)
{
    // Pairs of identical frames, which encoders merge.
    private static readonly Raster[] Frames =
        [.. Enumerable.Range(0, 12).Select(
            i => Raster.Paint(32, 16, (x, _) => x / 5 == i / 2 ? ColorAssert.Red : ColorAssert.Blue))];

    [Fact]
    public Task LoopDuration_SurvivesEveryConversion()
    {
        (string Name, byte[] File, int Duration)[] sources =
        [
            .. from ticks in (int[])[0, 1, 2, 7] select ($"GIF {ticks}", Gif(ticks), ticks < 2 ? 1200 : 120 * ticks),
            .. from delay in (int[])[5, 12, 17, 34]
                select ($"WebP {delay}", Webp(delay), delay < 11 ? 1200 : 12 * delay),
            .. from rate in (byte[])[100, 60, 24]
               let duration = rate == 100 ? 1200 : 12_000 / rate
               select ($"PNG {rate}", PngFile.Animated(Frames, framesPerSecond: rate), duration),
            .. from rate in (int[])[60, 24]
                select ($"AVIF {rate}", Encoders.Avif(Frames, $"--max 20 --speed 6 --fps {rate}"), 12_000 / rate),
        ];
        return ConformanceTable.RunAsync(
            "frame-timing",
            [
                .. from source in sources
                   from format in (string[])["gif", "webp", "png"]
                   where format != "png" || source.Name.StartsWith("PNG", StringComparison.Ordinal)
                   from size in (string[])["", "width=16&", "crop=30,10&"]
                   select (Source: source, Transform: $"{size}format={format}"),
            ],
            each => $"{each.Source.Name}, {each.Transform}",
            async (each, _) =>
            {
                var result = await kernels.ConvertAsync(each.Source.File, each.Transform);
                var played = ReadDelays(result).Sum(delay => delay <= 10 ? 100 : delay);
                return Math.Abs(played - each.Source.Duration) <= 5 ? null : $"{played} ms";
            },
            roundsMax: 1);
    }

    private static IEnumerable<int> ReadDelays(Result result)
    {
        var file = result.Bytes;
        return result.Format switch
        {
            ImageFormat.Webp =>
                Find(file, "ANMF"u8).Select(at => (int)BinaryPrimitives.ReadUInt16LittleEndian(file.AsSpan(at + 20))),
            ImageFormat.Gif => Find(file, [0x21, 0xF9, 4]).Select(
                at => 10 * BinaryPrimitives.ReadUInt16LittleEndian(file.AsSpan(at + 4))),
            _ => Find(file, "fcTL"u8).Select(at => 1000 * BinaryPrimitives.ReadUInt16BigEndian(file.AsSpan(at + 24))
                / BinaryPrimitives.ReadUInt16BigEndian(file.AsSpan(at + 26))),
        };
    }

    private static List<int> Find(byte[] file, ReadOnlySpan<byte> mark)
    {
        List<int> found = [];
        for (var at = 0; at < file.Length; at++)
        {
            if (file.AsSpan(at).StartsWith(mark)) found.Add(at);
        }

        return found;
    }

    private static byte[] Gif(int ticks)
    {
        using var frames = new MagickImageCollection(Frames.Select(frame => frame.ToMagick()));
        foreach (var frame in frames) frame.AnimationDelay = (uint)ticks;
        return frames.ToByteArray(MagickFormat.Gif);
    }

    // ImageMagick writes only multiples of 10 ms, and merges identical frames.
    private static byte[] Webp(int delay)
    {
        using var frames = new MagickImageCollection(Frames.Select((_, i) => Frames[2 * (i % 6)].ToMagick()));
        foreach (var frame in frames) frame.AnimationDelay = 10;
        var file = frames.ToByteArray(MagickFormat.WebP);
        foreach (var at in Find(file, "ANMF"u8)) file[at + 20] = (byte)delay;
        return file;
    }
}
