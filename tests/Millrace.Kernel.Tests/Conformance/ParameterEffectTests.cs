using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Fails when the kernel ignores a parameter of the catalogue.</summary>
[Trait("Suite", "engines")]
public sealed class ParameterEffectTests(Kernels kernels)
{
    private const string Downscale = "width=200&format=jpeg";
    private const string Box = "width=100&height=100";

    // Noise with a black border on the left and a white border on the right.
    private static readonly Raster Noise = Raster.Noise(400, 300);
    private static readonly Raster Bordered = Raster.Paint(
        400, 300, (x, y) => x < 20 ? new Color(0, 0, 0) : x >= 370 ? new Color(255, 255, 255) : Noise[x, y]);

    private static readonly byte[] Png = Bordered.Png();
    private static readonly byte[] Jpeg = CreateJpeg(withMetadata: false);
    private static readonly byte[] Animation = CreateAnimation();
    private static readonly byte[] Watermark = Raster.Noise(20, 10).Png();

    private static readonly Dictionary<string, string> Contexts = new (string Context, string[] Names)[]
    {
        ("", ["width", "height", "format", "animation", "frames"]),
        (Box, ["fit", "extend", "extend-ratio"]),
        (Box + "&extend=true", ["extend-gravity"]),
        ("width=50", ["min-width", "min-height"]),
        ("width=500", ["enlarge"]),
        ("width=1200&enlarge=true&format=jpeg", ["side-limit"]),
        ("crop=100,100", ["crop-ratio", "crop-gravity", "gravity"]),
        (Box + "&fit=cover&gravity=face", ["face-zoom"]),
        ("face-crop=2", ["face-position"]),
        ("width=100&height=73&fit=cover&format=jpeg", ["centering"]),
        ("trim=10", ["trim-color", "trim-equal", "trim-margin", "trim-denoise", "trim-animations"]),
        ("padding=10&format=png", ["background", "fill"]),
        ("quality=100&format=jpeg", ["max-bytes", "auto-quality"]),
        (Downscale + "&progressive=true", ["optimize-scans"]),
        ("width=200&format=webp", ["lossless", "near-lossless"]),
        ("format=bmp", ["or-source"]),
        ("format=png", ["effort", "palette", "depth", "colors"]),
        ("watermark=upload&watermark-gravity=south-east", ["watermark-margin"]),
        ("watermark=text:a title that is much too long for one line of the image", ["watermark-wrap"]),
    }.SelectMany(row => row.Names, (row, name) => KeyValuePair.Create(name, row.Context)).ToDictionary();

    // The thumbnail parameter needs a special AVIF file and is covered by PartTests. VideoTests covers video.
    public static TheoryData<string> Names =>
    [
        .. TransformParameters.All.Select(parameter => parameter.Name)
            .Except(["thumbnail", "video-second", "video-keyframe"]),
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Convert_WithTheParameter_ChangesTheOutput(string name)
    {
        var context = GetContext(name);
        var value = name == "frames" ? "2" : TransformParameters.Find(name)!.Example;
        var query = $"{context}&{name}={Uri.EscapeDataString(value)}".TrimStart('&');

        foreach (var source in GetSources(name))
        {
            using var before = (await kernels.TryAsync(source, context, GetWatermark(context))).Image;
            var after = await kernels.ConvertAsync(source, query, GetWatermark(query));

            Assert.True(before is not null || name == "on-damage", $"The conversion with '{context}' failed.");
            Assert.False(
                before is not null && before.Bytes.ToArray().SequenceEqual(after.Bytes),
                $"'{query}' produces the same output as '{context}'. Implement {name} in the kernel, or give this "
                + "test a context and a source image in which the parameter has an effect.");
        }
    }

    private static byte[]? GetWatermark(string query) =>
        query.Contains("watermark=", StringComparison.Ordinal) ? Watermark : null;

    // Returns the other parameters that the named parameter needs in order to have an effect.
    private static string GetContext(string name) => Contexts.GetValueOrDefault(name)
        ?? (name.StartsWith("watermark-", StringComparison.Ordinal) ? "watermark=upload" : Downscale);

    // PNG covers the libvips pipeline and JPEG covers the fast path. JPEG alone is not sufficient, because an ignored
    // option still changes the output by disabling the fast path.
    private static byte[][] GetSources(string name) => name switch
    {
        "page" or "pages" or "animation" or "frames" or "trim-animations" or "palette" or "or-format" => [Animation],
        "metadata" or "color" => [CreateJpeg(withMetadata: true)],
        "face-zoom" or "face-crop" or "face-position" or "blur-faces" =>
            [Raster.From(Portraits.Svg(600, 400, (120, 120, 80))).Png()],
        "hdr" => [UltraHdr.Write(Bordered, Noise)],
        "or-source" => [Jpeg],
        "trim-denoise" =>
            [Raster.Paint(40, 40, (x, y) => x > 20 || (x, y) == (5, 5) ? ColorAssert.Red : ColorAssert.White).Png()],
        "auto-orient" => [Oriented.Jpeg(Bordered, 6)],
        "on-damage" => [Jpeg[..(Jpeg.Length / 2)]],
        "depth" => [PngFile.Rgb16(Bordered)],
        _ => [Png, Jpeg],
    };

    private static byte[] CreateJpeg(bool withMetadata)
    {
        using var image = new MagickImage(Png) { Quality = 95 };
        if (withMetadata)
        {
            var exif = new ExifProfile();
            exif.SetValue(ExifTag.Copyright, "Example");
            image.SetProfile(exif);
            image.SetProfile(ColorProfiles.AdobeRGB1998);
        }
        return image.ToByteArray(MagickFormat.Jpeg);
    }

    private static byte[] CreateAnimation()
    {
        Color[] colors = [new(255, 0, 0), new(0, 255, 0), new(0, 0, 255)];
        using var frames = new MagickImageCollection(colors.Select(color =>
            new MagickImage(Raster.Paint(40, 20, (x, _) => x < 10 ? new Color(0, 0, 0) : color).Png())));
        return frames.ToByteArray(MagickFormat.Gif);
    }
}
