using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Conformance;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Damage;

/// <summary>Cuts and corrupts files at seeded places, and expects the same verdict from every request.</summary>
[Trait("Suite", "engines")]
public sealed class VerdictTests(Kernels kernels)
{
    private static readonly Raster Noise = Raster.Noise(96, 129);

    private static readonly Raster Picture = Raster.Paint(
        96, 129, (x, y) => new Color((byte)(2 * x), (byte)y, (byte)(Noise[x, y].Blue / 4)));

    private static readonly Mode[] Variants =
    [
        new("tiff", "streamable tiles", picture => TiffFile.CreateStreamable(picture, isTiled: true)),
        new("tiff", "streamable strips", picture => TiffFile.CreateStreamable(picture, isTiled: false)),
        .. Modes.All.Where(mode => !mode.Name.StartsWith("written", StringComparison.Ordinal)),
    ];

    public static TheoryData<string> Formats() => [.. ImageFormats.All.Select(format => format.Name())];

    [Theory]
    [MemberData(nameof(Formats))]
    public Task DamagedFile_GetsOneVerdict(string format) =>
        AssertOneVerdictAsync([Variants.First(mode => mode.Format == format)], places: 8);

    [Theory]
    [MemberData(nameof(Formats))]
    [Trait("Length", "long")]
    public Task DamagedFile_InEveryVariant_GetsOneVerdict(string format) =>
        AssertOneVerdictAsync(Variants.Where(mode => mode.Format == format), places: 24);

    // Half of the places are near the end, where decoders notice the least.
    private static (string Change, byte[] File) Damage(byte[] intact, int number, Random random)
    {
        var first = number % 4 < 2 ? 0 : Math.Max(0, intact.Length - 200);
        var at = random.Next(first, intact.Length);
        if (number % 2 == 0) return ($"cut at {at}", intact[..Math.Max(1, at)]);
        var file = intact.ToArray();
        var length = Math.Min(random.Next(1, 9), file.Length - at);
        random.NextBytes(file.AsSpan(at, length));
        return ($"{length} bytes changed at {at}", file);
    }

    private async Task AssertOneVerdictAsync(IEnumerable<Mode> modes, int places)
    {
        var (problems, rejected) = (new List<string>(), 0);
        foreach (var mode in modes)
        {
            // A drawing has one shape for each pixel.
            var intact = mode.Encode(mode.Format == "svg" ? Picture.Crop(0, 0, 24, 12) : Picture);
            var (size, random) = (HeaderProbe.Read(intact).Value!.PixelsPerFrame, new Random(intact.Length));
            Assert.Equal([Verdicts.Accepted], (await Verdicts.CollectAsync(kernels, intact)).Values.Distinct());
            for (var i = 0; i < places; i++)
            {
                var (change, file) = Damage(intact, i, random);
                // Other dimensions can exceed a limit in only some of the requests.
                if (HeaderProbe.Read(file).Value is { } header && header.PixelsPerFrame != size) continue;
                var verdicts = (await Verdicts.CollectAsync(kernels, file)).ToLookup(one => one.Value, one => one.Key);
                if (!verdicts.Contains(Verdicts.Accepted)) rejected++;
                if (verdicts.Count == 1) continue;
                var groups = verdicts.Select(group => $"{group.Key} for {string.Join(' ', group)}");
                problems.Add($"{mode.Format}, {mode.Name}, {change} of {intact.Length}: {string.Join("; ", groups)}");
            }
        }
        Assert.True(problems.Count == 0, string.Join('\n', problems));
        Assert.NotEqual(0, rejected);
    }
}
