namespace Millrace.Bench.Comparison;

/// <summary>A workload: a set of images and the conversion that every server applies to them.</summary>
/// <param name="Photos">The images, each of which is a file in the directory that the servers read.</param>
/// <param name="Format">The output format, by a name that all servers accept.</param>
internal sealed record CompareJob(string Name, IReadOnlyList<Photo> Photos, int Width, string Format)
{
    /// <summary>
    /// The images in a format that the benchmark can decode. They differ from <see cref="Photos"/> only for HEIC.
    /// </summary>
    public IReadOnlyList<Photo> Originals { get; init; } = Photos;

    /// <summary>
    /// Further options: in imgproxy's URL syntax for Millrace and imgproxy, and as query parameters for sharp. The
    /// latter are null if sharp cannot do the conversion.
    /// </summary>
    public (string Millrace, string? Sharp) Options { get; init; } = ("", "");

    /// <summary>
    /// Whether the result is more than a scaled source. Each server is then scored against its own PNG result.
    /// </summary>
    public bool IsEdited { get; init; }

    /// <summary>The number of requests in flight. Too many slow ones would exceed Millrace's queue timeout.</summary>
    public int Concurrency { get; init; } = 8;

    /// <summary>The fewest requests per client in a round. More than one keeps many clients busy for a while.</summary>
    public int RequestsPerClientMin { get; init; } = 1;

    /// <summary>Millrace's quality, or 0 for its default.</summary>
    public int Quality { get; init; }

    /// <summary>The base URL of the images, or null for local files. sharp reads only local files.</summary>
    public Uri? Origin { get; init; }

    public bool IsLossless => Format == "png";

    /// <summary>The qualities at which sizes and scores are measured.</summary>
    public int[] Qualities => Format == "avif" ? [45, 58, 72] : [62, 76, 86];

    /// <summary>The effort on sharp's scale that equals Millrace's default, or null for sharp's default.</summary>
    public int? SharpEffort { get; init; } = Format switch { "webp" => 2, "avif" => 0, _ => null };

    public static IReadOnlyList<CompareJob> CreateAll(CompareSources sources) =>
    [
        new("JPEG to JPEG", sources.Photos, 300, "jpeg"),
        new("JPEG to JPEG", sources.Photos, 800, "jpeg"),
        new("JPEG to JPEG", sources.Few, 1600, "jpeg"),
        new("JPEG to WebP", sources.Photos, 800, "webp"),
        new("JPEG to AVIF", sources.Few, 1024, "avif"),
        new("12 MP JPEG to JPEG", [sources.Mosaic], 300, "jpeg"),
        new("16 MP JPEG to JPEG", [sources.Large], 3840, "jpeg") { Concurrency = 4 },
        new("16 MP JPEG to WebP", [sources.Large], 3840, "webp") { Concurrency = 4 },
        new("JPEG with an Artist tag to JPEG", sources.Credited, 300, "jpeg"),
        new("JPEG with an Artist tag to WebP", sources.Credited, 800, "webp"),
        new("JPEG to progressive JPEG", sources.Photos, 400, "jpeg") { Options = ("/jpgo:1", "&progressive") },
        Edit("Display P3 JPEG to JPEG", sources.DisplayP3, 800, ("", "")),
        Edit("CMYK JPEG to JPEG", sources.Cmyk, 800, ("", "")),
        Edit("Sharpen", sources.Photos, 800, ("/sh:1", "&sharpen=1")),
        Edit("Crop", sources.Photos, 400, ("/c:1101:701:nowe:203:101", "&crop=203,101,1101,701")),
        Edit("Padding", sources.Photos, 400, ("/pd:15/bg:ffffff", "&padding=15")),
        Edit("Smart crop", sources.Photos, 400, ("/h:400/rt:fill/g:sm", "&smart=400")),
        Edit("Face crop", sources.Portrait, 400, ("/h:400/rt:fill/g:obj:face", null)),
        Edit("Face blur", sources.Portrait, 400, ("/h:400/rt:fill/bd:10", null)),
        new("No reduction", sources.Small, 800, "jpeg"),
        Edit("Enlargement", [.. sources.Small.Skip(2)], 1600, ("/el:1", "&enlarge")),
        new("PNG to WebP", sources.Png, 800, "webp"),
        new("Transparent PNG to WebP", sources.Transparent, 800, "webp"),
        new("Transparent PNG to PNG", sources.Transparent, 800, "png"),
        new("Animated GIF to WebP", [sources.Animation], 240, "webp") { Options = ("", "&animated") },
        new("WebP to WebP", sources.Webp, 800, "webp"),
        new("AVIF to JPEG", sources.Avif, 300, "jpeg"),
        new("12 MP HEIC to JPEG", [sources.Heic], 800, "jpeg")
        {
            Originals = [sources.DecodedHeic],
            Options = ("", null),
        },
        new("TIFF to JPEG", sources.Tiff, 800, "jpeg"),
        new("SVG icon to PNG", [sources.Icon], 128, "png"),
        new("Graphics to JPEG", sources.Drawings, 803, "jpeg"),
        new("Graphics to WebP", sources.Drawings, 803, "webp"),
        new("Graphics to AVIF", sources.Drawings, 803, "avif") { SharpEffort = 1 },
    ];

    private static CompareJob Edit(string name, IReadOnlyList<Photo> photos, int width, (string, string?) options) =>
        new(name, photos, width, "jpeg") { Options = options, IsEdited = true };
}
