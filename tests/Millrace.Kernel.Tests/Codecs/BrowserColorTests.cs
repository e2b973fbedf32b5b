using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Compares the colors that Chromium shows for two files.</summary>
[Trait("Suite", "engines")]
public sealed class BrowserColorTests(Kernels kernels)
{
    private const int Side = 32;
    private const int Columns = 20;

    private static readonly Raster Red = Raster.Paint(Side, Side, (_, _) => new(200, 50, 50));

    [Fact]
    public async Task RequestedColor_LooksTheSameUnderAKeptProfile()
    {
        var green = Raster.Paint(Side, Side, (_, _) => new(90, 140, 90));
        (string Name, byte[] File)[] sources =
        [
            ("P3", PngFile.Colored(green, TestIccProfiles.P3NamedSrgb())),
            ("Adobe RGB", PngFile.Rgb16(green, ColorProfiles.AdobeRGB1998.ToByteArray())),
            ("linear", PngFile.Colored(green, TestIccProfiles.LinearSrgb())),
            ("gray", PngFile.Gray(green, TestIccProfiles.LinearGray())),
            ("BT.2020", PngFile.With(green, ("cICP", [9, 13, 0, 1]))),
            ("PQ", PngFile.With(green, ("cICP", [9, 16, 0, 1]))),
            ("animated", PngFile.Animated([green, Red], profile: TestIccProfiles.P3NamedSrgb())),
        ];
        string[] queries =
        [
            "padding=16&background=c83232", "padding=16&background=808080&format=jpeg&quality=95",
            "padding=16&fill=c83232&format=webp&quality=95", "padding=16&background=c83232&format=gif",
            "rotate=45&background=c83232", "corners=16,16,c83232", "colorize=1,c83232", "duotone=1,c83232,c83232",
            "watermark=upload", "padding=16&background=c83232&grayscale=true",
        ];
        var pairs = new List<Pair>();
        foreach (var (source, query) in sources.SelectMany(_ => queries, (source, query) => (source, query)))
        {
            var mark = query == "watermark=upload" ? Red.Png() : null;
            pairs.Add(new(
                $"{source.Name}, {query}", (await kernels.ConvertAsync(source.File, query, mark)).Bytes,
                (await kernels.ConvertAsync(source.File, query + "&color=keep", mark)).Bytes));
        }

        AssertLookAlike(pairs);
    }

    [Fact]
    public async Task KeptProfile_SurvivesTrimmingAndPainting()
    {
        // In Display P3, the border is the sRGB color c83232, and the center is outside sRGB.
        var profile = TestIccProfiles.P3NamedSrgb();
        var source = PngFile.Colored(
            Raster.Paint(40, Side, (x, _) => x < 8 ? new(184, 63, 57) : ColorAssert.Green), profile);
        var mark = Raster.Paint(Side, Side, (x, _) => x < 8 ? Red[0, 0] : ColorAssert.Clear).Png();

        var found = await kernels.ConvertAsync(
            source, "color=keep&trim=4&trim-color=c83232&padding=2&background=c83232&watermark=upload", mark);

        using var image = Raster.Open(found.Bytes);
        Assert.Equal(profile, image.GetColorProfile()!.ToByteArray());
        Assert.Equal((Side + 4, ColorAssert.Green), (found.Width, Raster.From(image)[20, 20]));
    }

    [Fact]
    public async Task ConflictingColorDeclarations_AreResolvedAsInTheBrowser()
    {
        (string Kind, byte[] Body)[] others =
        [
            ("iCCP", PngFile.CompressProfile(TestIccProfiles.P3NamedSrgb())), ("gAMA", [0, 1, 0x86, 0xA0]),
            ("sRGB", [0]),
        ];
        byte[][] codes = [[1, 13, 0, 1], [12, 13, 0, 1], [1, 8, 0, 1], [2, 2, 0, 1], [9, 2, 0, 1], [9, 13, 0, 0]];
        var sources = codes.SelectMany(_ => others, (code, other) => ((string Name, byte[] File)[])
        [
            ($"{Convert.ToHexString(code)}, {other.Kind}", PngFile.With(Red, ("cICP", code), other)),
            ($"{other.Kind}, {Convert.ToHexString(code)}", PngFile.With(Red, other, ("cICP", code))),
        ]).SelectMany(both => both).ToList();
        sources.AddRange([("YCbCr", WithAdobeCode(ColorSpace.sRGB, 2)), ("gray", WithAdobeCode(ColorSpace.Gray, 2))]);
        var pairs = new List<Pair>();
        foreach (var (name, file) in sources)
        {
            foreach (var query in (string[])["", "width=16&format=jpeg&quality=95", "width=16&color=keep"])
                pairs.Add(new($"{name}, {query}", file, (await kernels.ConvertAsync(file, query)).Bytes));
        }

        AssertLookAlike(pairs);
    }

    // Browsers convert CMYK without a profile differently, so the reference is the file with the correct code.
    [Fact]
    public async Task FourChannelsWithTheAdobeCodeForThree_AreYcck() => Assert.Equal(
        (await kernels.ConvertAsync(WithAdobeCode(ColorSpace.CMYK, 2), "format=png")).Bytes,
        (await kernels.ConvertAsync(WithAdobeCode(ColorSpace.CMYK, 1), "format=png")).Bytes);

    // Replaces the segments before the quantization tables.
    private static byte[] WithAdobeCode(ColorSpace space, byte code)
    {
        using var image = Red.ToMagick();
        image.ColorSpace = space;
        var jpeg = image.ToByteArray(MagickFormat.Jpeg);
        var tables = jpeg.AsSpan().IndexOf<byte>([0xFF, 0xDB]);
        return [0xFF, 0xD8, 0xFF, 0xEE, 0, 14, .. "Adobe"u8, 0, 100, 0, 0, 0, 0, code, .. jpeg[tables..]];
    }

    // Compares a pixel near the top left corner.
    private static void AssertLookAlike(List<Pair> pairs)
    {
        var images = pairs.SelectMany(pair => (byte[][])[pair.Expected, pair.Found]).Select(file =>
            $"<img width={Side} height={Side} src='data:image/png;base64,{Convert.ToBase64String(file)}'>");
        var page = Browser.TakeScreenshot(
            $"<!doctype html><body style='margin:0;display:flex;flex-wrap:wrap;width:{Columns * Side}px'>"
            + string.Concat(images), 800, 800);

        var wrong = pairs.Select((pair, i) => (pair.Name, Expected: Read(2 * i), Found: Read((2 * i) + 1)))
            .Where(each => each.Expected.Alpha < 255 || !ColorAssert.IsNear(each.Expected, each.Found, 4)).ToList();
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));

        Color Read(int index) => page[(index % Columns * Side) + 2, (index / Columns * Side) + 2];
    }

    private sealed record Pair(string Name, byte[] Expected, byte[] Found);
}
