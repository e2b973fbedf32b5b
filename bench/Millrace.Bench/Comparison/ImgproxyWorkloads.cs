using NetVips;

namespace Millrace.Bench.Comparison;

/// <summary>The workloads of the comparison with imgproxy, and their sources.</summary>
internal sealed class ImgproxyWorkloads(CompareSources sources, SourceOrigin origin)
{
    public const int OverloadClients = 200;

    // The longer side of the photos in imgproxy's benchmark.
    private const int LongerSide = 2040;
    private const int LongerSideMin = 2000;
    private const int FullWidth = 10_000;
    private const int RotatedClockwise = 6;

    /// <summary>
    /// The requests, the source encodings and the one client per processor of
    /// https://github.com/imgproxy/image-servers-benchmark.
    /// </summary>
    public IReadOnlyList<CompareJob> Published => field ??=
    [
        Publish("JPEG", Jpegs, quality: 80),
        Publish("PNG", Recode("2040.png", image => Fit(image).PngsaveBuffer()), quality: 80),
        Publish("WebP", Recode("2040.webp", image => Fit(image).WebpsaveBuffer()), quality: 75),
        Publish("AVIF", Recode("2040.avif", image => Fit(image).WriteToBuffer(".avif[Q=65,effort=0]")), quality: 65),
    ];

    /// <summary>The requests of a website.</summary>
    public IReadOnlyList<CompareJob> Typical => field ??=
    [
        Edit("Smart crop", Jpegs, 300, "jpeg", "/h:400/rt:fill/g:sm"),
        new("JPEG to WebP", Jpegs, 828, "webp") { Origin = origin.Endpoint },
        new("JPEG to AVIF", Jpegs, 828, "avif") { Origin = origin.Endpoint },
        Edit("Watermark", Jpegs, 1600, "jpeg", "/h:1600/wm:0.6:soea:20:20:0.15"),
        Edit("Rotated 12 MP Display P3 JPEG", [CreatePhonePhoto()], 1280, "jpeg", "/h:1280") with
        {
            Origin = origin.Endpoint,
        },
        new("12 MP HEIC to JPEG", [sources.Heic], 1280, "jpeg")
        {
            Originals = [sources.DecodedHeic],
            Origin = origin.Endpoint,
        },
        Edit("Transparent PNG to padded PNG", Recode("cutout.png", SaveCutout), 400, "png", "/h:400/ex:1/pd:8"),
        Avatar,
        new("Origin with a delay of 50 ms", Jpegs, 640, "jpeg")
        {
            Origin = origin.SlowEndpoint,
            Concurrency = 32,
            RequestsPerClientMin = 3,
        },
        new("Overload", Jpegs, 384, "jpeg")
        {
            Origin = origin.Endpoint,
            Concurrency = OverloadClients,
            RequestsPerClientMin = 2,
        },
    ];

    /// <summary>The cheapest workload.</summary>
    public CompareJob Avatar => field ??= new("Small JPEG to WebP", Recode("avatar.jpg", SaveAvatar), 64, "webp")
    {
        Options = ("/h:64/rt:fill", null),
        Origin = origin.Endpoint,
    };

    /// <summary>The path of a white disk on a transparent square.</summary>
    public string WatermarkPath => field ??= Path.Combine(
        sources.Folder, sources.Recode(sources.Photos[0], "watermark.png", 300, SaveWatermark).Name);

    private List<Photo> Jpegs => field ??= Recode("2040.jpg", image => Fit(image).JpegsaveBuffer());

    private static CompareJob Edit(
        string name, IReadOnlyList<Photo> photos, int width, string format, string options) =>
        new(name, photos, width, format) { Options = (options, null), IsEdited = true };

    private static Image Fit(Image image) => image.ThumbnailImage(LongerSide);

    private static Image Square(Image image, int side) => image.ThumbnailImage(side, crop: Enums.Interesting.Centre);

    private static byte[] SaveAvatar(Image image) => Square(image, 400).JpegsaveBuffer(q: 85);

    private static byte[] SaveCutout(Image image) => CompareSources.AddAlpha(Square(image, 1000)).PngsaveBuffer();

    private static byte[] SaveWatermark(Image image) =>
        CompareSources.AddAlpha(Square(image, image.Width).NewFromImage(255, 255, 255)).PngsaveBuffer();

    private static bool IsLarge(Photo photo)
    {
        var size = PixelSize.From(photo.Bytes);
        return Math.Max(size.Width, size.Height) >= LongerSideMin;
    }

    private CompareJob Publish(string format, IReadOnlyList<Photo> photos, int quality) =>
        new($"Published: {format} to {format}", photos, 512, format.ToLowerInvariant())
        {
            Options = ("/h:512", null),
            Quality = quality,
            Origin = origin.Endpoint,
            Concurrency = Environment.ProcessorCount,
        };

    private Photo CreatePhonePhoto() => sources.Recode(sources.Mosaic, "phone.jpg", FullWidth, image =>
        image.IccTransform("p3", inputProfile: "srgb")
            .Mutate(one => one.Set(GValue.GIntType, "orientation", RotatedClockwise))
            .JpegsaveBuffer(q: 92, subsampleMode: Enums.ForeignSubsample.On));

    private List<Photo> Recode(string suffix, Func<Image, byte[]> save) =>
        sources.Recode(sources.Photos.Where(IsLarge), suffix, FullWidth, save);
}
