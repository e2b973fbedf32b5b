using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Checks that a color depends neither on the route through the kernel nor on the output format.</summary>
[Trait("Suite", "engines")]
public sealed class ColorConformanceTests(Kernels kernels)
{
    // The first three take the fast path if the source allows it.
    private static readonly string[] Routes =
    [
        "width=64&format=jpeg&quality=95", "width=64&format=webp&quality=95", "width=64&format=avif&quality=85",
        "format=png", "width=64&format=png&depth=keep", "width=64&format=jpeg&quality=95&sharpen=0.5",
        "crop=128,64&format=gif",
    ];

    private static readonly string[] KeepingRoutes =
        [.. "jpeg png webp avif gif tiff bmp jxl heic".Split(' ').Select(
            format => $"width=64&color=keep&format={format}")];

    [Fact]
    public Task Range_FollowsTheColrBox()
    {
        var steps = Halves(ColorAssert.Black, ColorAssert.White);
        var (dark, light) = (new Color(16, 16, 16), new Color(235, 235, 235));
        var cases = "400 420 444".Split(' ').SelectMany(_ => (int[])[8, 10], (sampling, depth) =>
        {
            var options = $"--yuv {sampling} --depth {depth} --range";
            var limited = Encoders.Avif([steps], $"{options} limited");
            return (Case[])
            [
                new($"{options} limited", limited, ColorAssert.Black, ColorAssert.White),
                new($"{options} limited, declared full", Declare(limited, 0x80), dark, light),
                new($"{options} full, declared limited",
                    Declare(Encoders.Avif([Halves(dark, light)], $"{options} full"), 0),
                    ColorAssert.Black, ColorAssert.White),
            ];
        });
        return RunAsync("avif-range", cases.SelectMany(each => each), Routes);

        static byte[] Declare(byte[] avif, byte range)
        {
            byte[] copy = [.. avif];
            copy[avif.AsSpan().IndexOf("nclx"u8) + 10] = range;
            return copy;
        }
    }

    // The PQ samples are 30 cd/m² of gray, and 1000, 250 and 0 cd/m² of red, green and blue. Compressing all channels
    // by the same factor gives a green of a quarter, which is 137 in sRGB.
    [Fact]
    public Task Hdr_IsToneMappedWithItsHue()
    {
        var pq = Halves(new(100, 100, 100), new(192, 154, 0));
        var (gray, orange) = (new Color(107, 107, 107), new Color(255, 137, 0));
        var profile = TestIccProfiles.WithCodePoints(1, 16);
        return RunAsync("hdr", [
            new("cICP", PngFile.With(pq, ("cICP", [1, 16, 0, 1])), gray, orange),
            new("PNG profile", PngFile.Rgb16(pq, profile), gray, orange),
            new("JPEG profile", Jpeg(pq, profile), gray, orange),
            new("animated PNG", PngFile.Animated([pq, Halves(ColorAssert.Red, ColorAssert.Red)], profile: profile),
                gray, orange),
            new("AVIF", Encoders.Avif([pq], "--depth 10 --cicp 1/16/6"), gray, orange),
        ], Routes);
    }

    [Fact]
    public Task Profile_IsKeptOrApplied()
    {
        var (colors, grays) = (Halves(new(60, 160, 90), new(180, 90, 70)), Halves(new(60, 60, 60), new(160, 160, 160)));
        var (green, red) = (new Color(0, 163, 82), new Color(193, 83, 62));
        return RunAsync("profiles", [
            new("P3 JPEG", Jpeg(colors, TestIccProfiles.P3NamedSrgb()), green, red),
            new("P3 PNG", PngFile.Colored(colors, TestIccProfiles.P3NamedSrgb()), green, red),
            new("linear gray", PngFile.Gray(grays, TestIccProfiles.LinearGray()), new(133, 133, 133),
                new(207, 207, 207)),
        ], [.. Routes, .. KeepingRoutes]);
    }

    private Task RunAsync(string row, IEnumerable<Case> cases, string[] routes) => ConformanceTable.RunAsync(
        row, [.. cases.SelectMany(_ => routes, (each, route) => (Case: each, Route: route))],
        each => $"{each.Case.Name}, {each.Route}",
        async (each, _) =>
        {
            var shown = Show((await kernels.ConvertAsync(each.Case.File, each.Route)).Bytes);
            var (left, right) = (shown[shown.Width / 8, 8], shown[shown.Width * 7 / 8, 8]);
            return ColorAssert.IsNear(each.Case.Left, left, 6) && ColorAssert.IsNear(each.Case.Right, right, 6)
                ? null
                : $"{left} and {right}";
        },
        roundsMax: 1);

    private static Raster Show(byte[] file)
    {
        using var image = Raster.Open(file);
        if (image.GetColorProfile() is not null) image.TransformColorSpace(ColorProfiles.SRGB);
        return Raster.From(image);
    }

    private static Raster Halves(Color left, Color right) => Raster.Paint(128, 64, (x, _) => x < 64 ? left : right);

    private static byte[] Jpeg(Raster raster, byte[] profile)
    {
        using var image = raster.ToMagick();
        image.SetProfile(new ColorProfile(profile));
        image.Quality = 100;
        return image.ToByteArray(MagickFormat.Jpeg);
    }

    private sealed record Case(string Name, byte[] File, Color Left, Color Right);
}
