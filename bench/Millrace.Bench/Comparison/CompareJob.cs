using NetVips;

namespace Millrace.Bench.Comparison;

/// <summary>A workload: a set of images and the conversion that every server applies to them.</summary>
/// <param name="Format">The output format, by a name that all servers accept.</param>
internal sealed record CompareJob(string Name, IReadOnlyList<Photo> Photos, int Width, string Format)
{
    // These photos were not used to tune the encoders. All are wider than 1,600 pixels.
    private static readonly string[] Untuned = ["p02", "p04", "p05", "p06", "p08", "p11", "p14", "p17"];

    /// <summary>
    /// The images in a format that the benchmark can decode. They differ from <see cref="Photos"/> only for HEIC, which
    /// sharp cannot read either.
    /// </summary>
    public IReadOnlyList<Photo> Originals { get; init; } = Photos;

    /// <summary>The qualities at which sizes and scores are measured.</summary>
    public int[] Qualities => Format == "avif" ? [45, 58, 72] : [62, 76, 86];

    /// <summary>The effort on sharp's scale that equals Millrace's default, or null if the format has none.</summary>
    public int? SharpEffort => Format switch { "webp" => 2, "avif" => 0, _ => null };

    /// <param name="convert">Converts an image with Millrace, which creates the HEIC source and its decoded
    /// copy.</param>
    public static async Task<IReadOnlyList<CompareJob>> CreateAllAsync(
        BenchPaths paths, Func<Photo, string, Task<byte[]>> convert)
    {
        var all = Photo.Jpegs(paths);
        var photos = all.Where(photo => Untuned.Contains(photo.Name[..3])).ToList();
        var reduced = photos.Where((_, i) => i % 2 == 0).ToList();
        var large = CreateMosaic(all);
        var heic = new Photo("HEIC", await convert(large, "format=heic&quality=50"));
        Photo[] graphics = [Graphics.Text, Graphics.Screenshot, Graphics.RedOnBlue, Graphics.Gradient];
        return
        [
            new("JPEG to JPEG", photos, 300, "jpeg"),
            new("JPEG to JPEG", photos, 800, "jpeg"),
            new("JPEG to JPEG", reduced, 1600, "jpeg"),
            new("12 MP JPEG to JPEG", [large], 300, "jpeg"),
            new("JPEG to WebP", photos, 1024, "webp"),
            new("JPEG to WebP", reduced, 1600, "webp"),
            new("JPEG to AVIF", reduced, 1024, "avif"),
            new("PNG to WebP", Recode(reduced, image => image.WriteToBuffer(".png[keep=none]")), 800, "webp"),
            new("Transparent PNG to WebP", Recode(reduced.Take(2), SaveTransparent), 800, "webp"),
            new("AVIF to JPEG", Recode(reduced, image => image.WriteToBuffer(".avif[Q=60,effort=0]")), 300, "jpeg"),
            new("12 MP HEIC to JPEG", [heic], 800, "jpeg")
            {
                Originals = [heic with { Bytes = await convert(heic, "format=png&effort=0&palette=false") }],
            },
            .. ((string[])["JPEG", "WebP", "AVIF"]).Select(format =>
                new CompareJob("Graphics to " + format, graphics, 803, format.ToLowerInvariant())),
        ];
    }

    // Twelve photos at their full resolution have the detail of a camera image, which an enlarged photo lacks.
    private static Photo CreateMosaic(IEnumerable<Photo> photos)
    {
        const int side = 1000;
        var tiles = photos.Where(photo => photo.Name[0] == 'p').Select(photo => Image.NewFromBuffer(photo.Bytes))
            .Where(image => Math.Min(image.Width, image.Height) >= side).Take(12)
            .Select(image => image.Crop((image.Width - side) / 2, (image.Height - side) / 2, side, side));
        using var mosaic = Image.Arrayjoin([.. tiles], across: 4);
        return new("mosaic", mosaic.JpegsaveBuffer(q: 89, keep: Enums.ForeignKeep.None));
    }

    private static List<Photo> Recode(IEnumerable<Photo> photos, Func<Image, byte[]> save) => [.. photos.Select(photo =>
    {
        using var small = Image.ThumbnailBuffer(photo.Bytes, 1600, height: 10_000);
        using var pixels = small.CopyMemory();
        return photo with { Bytes = save(pixels) };
    })];

    private static byte[] SaveTransparent(Image image)
    {
        using var mask = Image.Black(image.Width, image.Height).Mutate(canvas =>
            canvas.DrawCircle([255], image.Width / 2, image.Height / 2, image.Height * 9 / 20, fill: true));
        return image.Bandjoin(mask.Gaussblur(2)).PngsaveBuffer();
    }
}
