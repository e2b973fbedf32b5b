using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Compares HEIC, AVIF and JPEG XL input with the decoders of libheif, libavif and libjxl.</summary>
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class PhotoConformanceTests(Kernels kernels)
{
    private static readonly ExternalTool HeifConvert = new("heif-convert", "libheif-examples");
    private static readonly ExternalTool Avifenc = new("avifenc", "libavif-bin");
    private static readonly ExternalTool Avifdec = new("avifdec", "libavif-bin");
    private static readonly ExternalTool Cjxl = new("cjxl", "libjxl-tools");
    private static readonly ExternalTool Djxl = new("djxl", "libjxl-tools");

    // Both sides decode the same file, so only rounding, color conversion and chroma upsampling can differ.
    private static readonly Tolerance Limit = new(2, 5, 5);

    [Flags]
    private enum Content
    {
        Plain = 0,
        Alpha = 1,
        Deep = 2,
        Gray = 4,
        Profile = 8,
        Premultiplied = 16,
    }

    [Fact]
    public Task Heic_MatchesHeifConvert() => RunAsync("heif-convert", [
        .. from chroma in Split("420 422 444")
           from content in (Content[])[Content.Plain, Content.Alpha, Content.Deep, Content.Profile]
           select Heic(content, "-p chroma=" + chroma),
        Heic(Content.Gray, "-p chroma=420"),
        Heic(Content.Deep, "-b 12"),
        Heic(Content.Deep | Content.Alpha, "-b 10"),
        Heic(Content.Plain, "--matrix_coefficients=1 --full_range_flag=0"),
        .. Enumerable.Range(1, 3).Select(turns => Heic($"irot {turns}", heic => HeicFile.Rotated(heic, turns))),
        .. Enumerable.Range(0, 2).Select(axis => Heic($"imir {axis}", heic => HeicFile.Mirrored(heic, axis))),
        // heif-convert leaves the colors premultiplied, so the original is the reference.
        new("premultiplied", picture => (
            Encoders.Heic(
                Prepare(picture, Content.Alpha | Content.Premultiplied),
                Split("-L -p chroma=444 --matrix_coefficients=0 --premultiplied-alpha")),
            ToSrgb(Prepare(picture, Content.Alpha)))),
    ]);

    [Fact]
    public Task Avif_MatchesAvifdec() => RunAsync("avifdec", [
        .. from chroma in Split("420 422 444 400")
           from depth in Split("8 10 12")
           select Avif(depth == "10" ? Content.Alpha : Content.Plain, $"-y {chroma} -d {depth}"),
        Avif(Content.Alpha, "-y 420"),
        Avif(Content.Alpha, "-y 444 --premultiply"),
        Avif(Content.Alpha, "-y 444 -d 10 --premultiply"),
        Avif(Content.Profile, "-y 444"),
        Avif(Content.Plain, "-y 420 -r limited --cicp 1/13/1"),
        Avif(Content.Alpha, "-y 420 a.png a.png"),
        .. from chroma in Split("420 422")
           from turns in Enumerable.Range(0, 4)
           from axis in (int?[])[null, 0, 1]
           select Avif(
               turns == 1 ? Content.Alpha : Content.Plain,
               $"-y {chroma} --irot {turns}" + (axis is null ? "" : $" --imir {axis}"),
               image => Orient(image, turns, axis)),
        Avif(Content.Alpha, "-y 420 --crop 2,4,12,10 --irot 1", image =>
        {
            image.Crop(new MagickGeometry(2, 4, 12, 10));
            Orient(image, 1, null);
        }),
    ]);

    [Fact]
    public Task Jxl_MatchesDjxl() => RunAsync("djxl", [
        .. from options in (string[])["-d 0", "-d 1", "-d 1 -m 1"]
           from content in (Content[])[
               Content.Plain, Content.Alpha, Content.Deep, Content.Gray, Content.Gray | Content.Alpha, Content.Profile,
               Content.Profile | Content.Deep]
           select new Case($"{content} {options}", picture =>
               DecodeJxl(Encoders.Jxl(Prepare(picture, content), Split(options)), isLossy: options != "-d 0")),
        .. Enumerable.Range(1, 8).Select(orientation => new Case($"JPEG with orientation {orientation}", picture =>
            DecodeJxl(Cjxl.Run(Oriented.Jpeg(picture, orientation), "a.jpg", "a.jxl", "a.jpg", "a.jxl"), false))),
    ]);

    private Task RunAsync(string row, Case[] cases) =>
        ConformanceTable.RunAsync(row, cases, each => each.Name, async (each, seed) =>
        {
            var (source, expected) = each.Create(ConformanceTable.Paint(seed));
            var outcome = await kernels.TryAsync(source, "format=png");
            using var image = outcome.Image;
            return image is null
                ? $"{outcome.Failure}: {outcome.Reason}"
                : ImageComparison.FindMismatch(expected, Raster.From(image.Bytes.ToArray()), Limit);
        });

    private static Case Heic(Content content, string options) => new(
        $"{content} {options}",
        picture => DecodeHeic(Encoders.Heic(Prepare(picture, content), Split("-q 90 " + options))));

    private static Case Heic(string name, Func<byte[], byte[]> change) =>
        new(name, picture => DecodeHeic(change(Encoders.Heic(Prepare(picture, Content.Plain), "-q", "90"))));

    private static (byte[], Raster) DecodeHeic(byte[] heic) =>
        (heic, ToSrgb(HeifConvert.Run(heic, "a.heic", "a.png", "a.heic", "a.png")));

    // The avifdec of Debian 12 reports the crop and the orientation, but does not apply them.
    private static Case Avif(Content content, string options, Action<MagickImage>? transform = null) => new(
        $"{content} {options}",
        picture =>
        {
            var avif = Avifenc.Run(
                Prepare(picture, content), "a.png", "a.avif", Split($"-s 10 --min 8 --max 8 {options} a.png a.avif"));
            // With 8-bit output, avifdec uses an approximation that is up to 12 levels off in limited-range blue.
            var png = Avifdec.Run(avif, "a.avif", "a.png", Split("-d 16 -u nearest a.avif a.png"));
            return (avif, ToSrgb(png, transform));
        });

    // djxl converts only lossy images to a requested color space.
    private static (byte[], Raster) DecodeJxl(byte[] jxl, bool isLossy) => (jxl, ToSrgb(Djxl.Run(
        jxl, "a.jxl", "a.png", Split("a.jxl a.png" + (isLossy ? " --color_space=RGB_D65_SRG_Rel_SRG" : "")))));

    private static void Orient(MagickImage image, int turns, int? axis)
    {
        image.Rotate(-90 * turns);
        if (axis == 0) image.Flip();
        if (axis == 1) image.Flop();
    }

    private static byte[] Prepare(Raster picture, Content content)
    {
        var colors = Raster.Paint(picture.Width, picture.Height, (x, y) =>
        {
            var color = picture[x, y];
            if (content.HasFlag(Content.Alpha)) color = color with { Alpha = (byte)(255 - (200 * x / picture.Width)) };
            return content.HasFlag(Content.Premultiplied)
                ? new(Scale(color.Red), Scale(color.Green), Scale(color.Blue), color.Alpha)
                : color;

            byte Scale(byte value) => (byte)(((value * color.Alpha) + 127) / 255);
        });
        var profile = content.HasFlag(Content.Profile) ? TestIccProfiles.P3NamedSrgb() : null;
        return (content & ~(Content.Profile | Content.Premultiplied)) switch
        {
            Content.Gray => PngFile.Gray(colors),
            Content.Gray | Content.Alpha => PngFile.GrayAlpha(colors),
            Content.Deep => PngFile.Rgb16(colors, profile),
            Content.Deep | Content.Alpha => PngFile.Rgba16(colors),
            Content.Alpha => colors.Png(),
            _ => profile is null ? colors.Encode(MagickFormat.Png24) : PngFile.Colored(colors, profile),
        };
    }

    private static Raster ToSrgb(byte[] png, Action<MagickImage>? transform = null)
    {
        using var image = new MagickImage(png);
        image.RenderingIntent = RenderingIntent.Relative;
        if (image.GetColorProfile() is not null) image.TransformColorSpace(ColorProfiles.SRGB);
        transform?.Invoke(image);
        return Raster.From(image);
    }

    private static string[] Split(string words) => words.Split(' ');

    private sealed record Case(string Name, Func<Raster, (byte[] Source, Raster Expected)> Create);
}
