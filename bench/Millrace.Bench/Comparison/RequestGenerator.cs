using System.Buffers.Text;
using System.Text;
using NetVips;

namespace Millrace.Bench.Comparison;

/// <summary>
/// Generates requests that a website could send, each with its own source. A repeated choice is more likely.
/// </summary>
internal sealed class RequestGenerator(CompareSources sources, Random random)
{
    // Most of these are the default widths of Next.js.
    private static readonly int[] Widths = [64, 128, 256, 384, 384, 640, 640, 750, 828, 1080, 1200, 1920, 2048, 3840];

    /// <summary>A transparent PNG that is 48 pixels wide.</summary>
    public Photo Logo { get; } = sources.Recode(sources.Icon, "logo.png", 48, image => image.PngsaveBuffer());

    public CompareJob Create(int number)
    {
        var kind = Pick<Func<int, Source>>(
            CreateJpeg, CreateJpeg, CreateJpeg, CreateJpeg, CreateJpeg, CreateJpeg, CreatePhoto, CreatePhoto,
            CreateDrawing, CreateOther);
        var source = kind(number);
        var (width, format) = (Pick(Widths), Pick(source.Formats));
        if (source.Photo == sources.Animation)
            return new(source.Name, [source.Photo], width, format) { Options = ("", "&animated") };
        (string Millrace, string Sharp) options = Pick(true, false) ? ("", "") : PickOptions(width, format);
        // Millrace always renders a drawing at the requested size.
        if (source.Photo == sources.Icon) options.Sharp += "&enlarge";
        var job = new CompareJob(source.Name, [source.Photo], width, format) { Options = options };
        return source.IsDrawing && format == "avif" ? job with { SharpEffort = 1 } : job;
    }

    private (string, string) PickOptions(int width, string format)
    {
        var (height, logo) = (Pick(width, width * 9 / 16), Encoding.UTF8.GetBytes($"local:///{Logo.Name}"));
        return Pick(
            ($"/h:{height}/rt:fill", $"&height={height}&fit=cover"),
            ($"/h:{height}/rt:fill/el:1", $"&height={height}&fit=cover&enlarge"),
            ($"/h:{height}/rt:fill/g:sm", $"&smart={height}"),
            ($"/h:{height}/ex:1/bg:ffffff", $"&height={height}&fit=contain&flatten"),
            ("/c:400:300:nowe:50:30", "&crop=50,30,400,300"),
            ("/el:1", "&enlarge"),
            ("/t:10", "&trim=10"),
            ("/rot:90", "&rotate=90"),
            ("/fl:1", "&flop"),
            ("/pd:15/bg:ffffff", "&padding=15&flatten"),
            ("/sh:1", "&sharpen=1"),
            ("/bl:5", "&blur=5"),
            ("/sa:0", "&gray"),
            ("/co:1.2", "&contrast=1.2"),
            ("/sm:0/scp:0", "&metadata"),
            ($"/wm:1:soea/wmu:{Base64Url.EncodeToString(logo)}", $"&watermark={Logo.Name}"),
            format == "jpeg" ? ("/jpgo:1", "&progressive") : ("", ""));
    }

    private Source CreateJpeg(int number)
    {
        var (photo, width) = Pick(
            (PickPhoto(), 800), (PickPhoto(), 1200), (PickPhoto(), 2560), (PickPhoto(), 2560), (sources.Mosaic, 4000),
            (sources.Large, 5312));
        var (isProgressive, hasFullChroma) = (Pick(true, false, false, false), Pick(true, false, false, false));
        var color = Pick("", "", "", "", "", "", "srgb", "srgb", "srgb", "p3", "p3", "gray", "cmyk");
        var orientation = Pick(1, 1, 1, 1, 1, 6);
        var file = sources.Recode(photo, $"{number}.jpg", width, image =>
            SetColor(image, color).Mutate(one => one.Set(GValue.GIntType, "orientation", orientation)).JpegsaveBuffer(
                q: 85, interlace: isProgressive,
                subsampleMode: hasFullChroma ? Enums.ForeignSubsample.Off : Enums.ForeignSubsample.On));
        return Describe(
            file, "JPEG", isProgressive ? "progressive" : "", hasFullChroma ? "4:4:4" : "", color,
            orientation == 1 ? "" : "sideways");
    }

    private Source CreatePhoto(int number)
    {
        var (name, format) = Pick(
            ("PNG", ".png[compression=3]"), ("PNG", ".png[compression=3,filter=all]"), ("WebP", ".webp[Q=80,effort=1]"),
            ("WebP", ".webp[Q=80,effort=1]"), ("AVIF", ".avif[Q=60,effort=0]"), ("TIFF", ".tiff[compression=lzw]"));
        var (hasAlpha, color) = (Pick(true, false, false), Pick("", "", "", "srgb", "p3"));
        var file = sources.Recode(PickPhoto(), number + format.Split('[')[0], Pick(800, 1200, 2000), image =>
            SetColor(hasAlpha ? CompareSources.AddAlpha(image) : image, color).WriteToBuffer(format));
        var source = Describe(file, name, hasAlpha ? "transparent" : "", color);
        return hasAlpha ? source with { Formats = ["webp", "webp", "avif", "png"] } : source;
    }

    private Source CreateDrawing(int number)
    {
        var (name, format) = Pick(
            ("PNG", ".png"), ("PNG", ".png"), ("PNG, palette", ".png[palette,effort=1]"), ("GIF", ".gif[effort=1]"));
        var drawing = Pick([.. sources.Drawings]);
        var file = sources.Recode(
            drawing, number + format.Split('[')[0], Pick(800, 1603), image => image.WriteToBuffer(format));
        var source = Describe(file, name, Path.GetFileNameWithoutExtension(drawing.Name));
        return source with { Formats = ["webp", "webp", "png", "png", "avif", "jpeg"], IsDrawing = true };
    }

    private Source CreateOther(int number) => Pick(true, false)
        ? Describe(sources.Animation, "GIF", "animated") with { Formats = ["webp"] }
        : Describe(sources.Icon, "SVG") with { Formats = ["webp", "png"], IsDrawing = true };

    private static Image SetColor(Image image, string color) => color switch
    {
        "" => image,
        "gray" => image.Colourspace(Enums.Interpretation.Bw),
        _ => image.IccTransform(color, inputProfile: "srgb"),
    };

    private static Source Describe(Photo photo, params string[] traits)
    {
        using var header = Image.NewFromBuffer(photo.Bytes);
        return new(photo, $"{header.Width} × {header.Height} {string.Join(", ", traits.Where(trait => trait != ""))}");
    }

    private Photo PickPhoto() => Pick([.. sources.Photos]);

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private sealed record Source(Photo Photo, string Name)
    {
        /// <summary>The output formats that suit the image.</summary>
        public string[] Formats { get; init; } = ["webp", "webp", "webp", "jpeg", "jpeg", "jpeg", "avif"];

        public bool IsDrawing { get; init; }
    }
}
