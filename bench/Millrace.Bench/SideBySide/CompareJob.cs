using System.Globalization;
using NetVips;

namespace Millrace.Bench.SideBySide;

/// <summary>A workload: a set of photos and the conversion that every server applies to them.</summary>
/// <param name="Width">Output width.</param>
/// <param name="Format">Output format, by a name that all servers accept.</param>
internal sealed record CompareJob(string Name, IReadOnlyList<Photo> Photos, int Width, string Format)
{
    private const int Quality = 80;

    // The reference images are cached, because resizing a large photo in linear light takes seconds.
    private readonly Dictionary<(Photo Photo, PixelSize Size), byte[]> _reductions = [];

    /// <summary>
    /// Returns the request with the given index. The photo is null if the server reads it from its own disk.
    /// </summary>
    public (Uri Address, Photo? Photo) Request(RunningServer server, int index)
    {
        var photo = Photos[index % Photos.Count];
        if (!server.HasPhotos)
            return (new Uri(server.Address, Text($"?width={Width}&format={Format}&quality={Quality}")), photo);
        var path = Text($"w_{Width},f_{Format},q_{Quality}/{Uri.EscapeDataString(photo.Name)}");
        return (new Uri(server.Address, path), null);
    }

    public static IReadOnlyList<CompareJob> All(BenchPaths paths)
    {
        var jpegs = Photo.Jpegs(paths);
        var progressive = jpegs.Where(IsProgressive).ToList();
        var baseline = jpegs.Except(progressive).ToList();
        var others = Photo.All(paths).Except(jpegs).ToList();
        return
        [
            new("JPEG to JPEG", baseline, 300, "jpeg"),
            new("JPEG to WebP", baseline, 1024, "webp"),
            new("PNG to WebP", [.. others.Where(photo => Is(photo, ".png"))], 400, "webp"),
            new("progressive JPEG to JPEG", progressive, 300, "jpeg"),
            new("12 MP to JPEG", [Enlarged(baseline[0], 4000, 3000)], 300, "jpeg"),
            new("50 MP to JPEG", [Enlarged(baseline[0], 8600, 5800)], 300, "jpeg"),
            new("AVIF to JPEG", [.. others.Where(photo => Is(photo, ".avif"))], 300, "jpeg"),
            new("all formats to JPEG", Photo.All(paths), 300, "jpeg"),
        ];
    }

    /// <summary>
    /// Returns the mean structural similarity of the results to a full-resolution resize in linear light.
    /// </summary>
    /// <param name="results">One result per photo.</param>
    public double ComputeMeanSimilarity(IReadOnlyList<byte[]> results) => Photos.Zip(results)
        .Select(pair => ComputeSimilarity(pair.First, pair.Second)).Average();

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private double ComputeSimilarity(Photo photo, byte[] result)
    {
        var size = PixelSize.From(result);
        if (!_reductions.TryGetValue((photo, size), out var reduction))
        {
            _reductions.Add((photo, size), reduction = CreateReference(photo, size));
        }
        return Encoders.ImageSimilarity.Ssim(reduction, result);
    }

    private static byte[] CreateReference(Photo photo, PixelSize size)
    {
        using var whole = Image.NewFromBuffer(photo.Bytes);
        using var light = whole.Autorot().Colourspace(Enums.Interpretation.Scrgb);
        using var small = light.Resize(
            (double)size.Width / light.Width, vscale: (double)size.Height / light.Height);
        return small.Colourspace(Enums.Interpretation.Srgb).PngsaveBuffer();
    }

    private static bool Is(Photo photo, string extension) => photo.Name.EndsWith(extension, StringComparison.Ordinal);

    private static bool IsProgressive(Photo photo) =>
        Millrace.Imaging.Formats.HeaderProbe.Read(photo.Bytes).Header is { Progressive: true };

    private static Photo Enlarged(Photo photo, int width, int height)
    {
        using var image = Image.ThumbnailBuffer(photo.Bytes, width, height: height, size: Enums.Size.Force);
        return new Photo($"{width} × {height}", image.JpegsaveBuffer(q: 85));
    }
}
