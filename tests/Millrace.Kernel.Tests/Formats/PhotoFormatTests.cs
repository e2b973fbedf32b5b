using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>
/// Tests HEIC, AVIF and JPEG XL variants that the installed encoders cannot write. Photos/README.md describes the
/// files.
/// </summary>
public sealed class PhotoFormatTests(Kernels kernels)
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Suite", "engines")]
    public async Task Heic_WithToneMapItem_DecodesBaseImage(byte primaryItem)
    {
        var source = Read("heic-ios18-tmap.heic");
        source[source.AsSpan().IndexOf("pitm"u8) + 9] = primaryItem;

        var found = await kernels.RasterAsync(source, "format=png");

        Assert.Equal((192, 128), (found.Width, found.Height));
        ColorAssert.Near(new(220, 30, 30), found[20, 20], 8);
        ColorAssert.Near(new(240, 220, 40), found[170, 110], 8);
    }

    [Fact]
    public async Task Avif_Animated_YieldsStillImageAndInformation()
    {
        var source = Read("avif-animated.avif");

        var found = await kernels.RasterAsync(source, "format=png");
        using var information = (await kernels.InspectAsync(source, new InfoRequest(InfoParts.Alpha, 0, 0, 0))).Image;

        Assert.Equal((32, 32, 32), (found.Width, found.Height, information?.Width));
        ColorAssert.Near(ColorAssert.Red, found[16, 16], 8);
    }

    [Theory]
    [InlineData("format=png")]
    [InlineData("crop=64,43&format=png")]
    public async Task Avif_MirroredWithOddHeight_HasCorrectOuterColumns(string transform)
    {
        var found = await kernels.RasterAsync(Read("avif-odd-mirrored.avif"), transform);

        ColorAssert.Near(new(150, 189, 220), found[0, 5], 8);
        ColorAssert.Near(new(150, 189, 220), found[63, 5], 8);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Jxl_LossyWithProfile_KeepsShadows()
    {
        var found = await kernels.RasterAsync(Read("jxl-lossy-profile-shadows.jxl"), "format=png");

        for (byte gray = 0; gray < 64; gray++) ColorAssert.Near(new(gray, gray, gray), found[(8 * gray) + 4, 4], 2);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Jxl_Premultiplied_HasStraightColors()
    {
        var found = await kernels.RasterAsync(Read("jxl-premultiplied.jxl"), "format=png");

        for (var band = 0; band < 5; band++)
            ColorAssert.Near(new(200, 100, 50, (byte)(255 - (51 * band))), found[(8 * band) + 4, 4], 3);
    }

    [Theory]
    [InlineData("jxl-cmyk.jxl", 255)]
    [InlineData("jxl-cmyk-alpha.jxl", 102)]
    [Trait("Suite", "engines")]
    public async Task Jxl_Cmyk_KeepsEveryInk(string name, byte alpha)
    {
        Color[] inks = [ColorAssert.White, new(0, 255, 255), new(255, 0, 255), new(255, 255, 0), ColorAssert.Black];

        var found = await kernels.RasterAsync(Read(name), "format=png");

        for (var band = 0; band < inks.Length; band++)
            ColorAssert.Near(inks[band] with { Alpha = alpha }, found[(8 * band) + 4, 6], 12);
    }

    [Theory]
    [InlineData("heic-ios18-tmap.heic", "libheif")]
    [InlineData("avif-odd-mirrored.avif", "libvips")]
    [Trait("Suite", "engines")]
    public async Task CompleteFile_WithUnknownItemType_IsUnsupported(string name, string library)
    {
        var source = Read(name);
        "new1"u8.CopyTo(source.AsSpan(source.AsSpan().IndexOf("infe"u8) + 12));

        AssertUnsupported(library, await kernels.TryAsync(source, "format=png"));
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task CompleteJxl_WithUnreadableHeader_IsUnsupported()
    {
        var source = Read("jxl-premultiplied.jxl");
        source[8] ^= 0xFF;

        AssertUnsupported("libjxl", await kernels.TryAsync(source, "format=png"));
    }

    [Theory]
    [InlineData("heic-ios18-tmap.heic", 0.55)]
    [InlineData("avif-odd-mirrored.avif", 0.9)]
    [InlineData("jxl-lossy-profile-shadows.jxl", 0.9)]
    [InlineData("jxl-cmyk.jxl", 0.9)]
    [Trait("Suite", "engines")]
    public async Task TruncatedFile_IsDamaged(string name, double fraction)
    {
        var source = Read(name);

        var outcome = await kernels.TryAsync(source[..(int)(source.Length * fraction)], "format=png");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Theory]
    [InlineData("heic-ios18-tmap.heic")]
    [InlineData("avif-odd-mirrored.avif")]
    [InlineData("avif-animated.avif")]
    public void ContainerRepairs_WithMutatedFile_KeepItsLength(string name)
    {
        var (source, random) = (Read(name), new Random(1));
        for (var i = 0; i < 3_000; i++)
        {
            var mutated = source.ToArray();
            for (var n = random.Next(1, 5); n > 0; n--)
                mutated[random.Next(Math.Min(800, source.Length))] = (byte)(random.Next(256) >> random.Next(8));

            var repaired = HeifRepair.Apply(mutated);

            Assert.Equal(source.Length, (HeifGeometry.Extract(repaired)?.Bytes ?? repaired).Length);
        }
    }

    private static void AssertUnsupported(string library, ConversionOutcome outcome)
    {
        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        Assert.Matches(library + @" \d+\.\d+\.\d+", outcome.Reason);
    }

    private static byte[] Read(string name) => File.ReadAllBytes(
        Path.Combine(TestFiles.Root, "tests", "Millrace.Kernel.Tests", "Formats", "Photos", name));
}
