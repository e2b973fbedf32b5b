using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Applies every geometric option to every raster format, and compares the results with ImageMagick.</summary>
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class GeometryConformanceTests(Kernels kernels)
{
    private const int RoundsMax = 3;

    // The WebP decoder scales with a box filter, which is softer than the Lanczos filter of the reference.
    private static readonly Tolerance Resampled = new(4.5, 18, 14);

    // The variants that take their own route through the kernel, in addition to the first mode of each format.
    private static readonly (string Format, string Name)[] Variants =
    [
        ("jpeg", "chroma 2x2"), ("jpeg", "progressive"), ("jpeg", "orientation 7"), ("png", "rgba 16 bits"),
        ("png", "poster"), ("webp", "lossy with alpha"), ("tiff", "second page"), ("bmp", "a JPEG"),
        ("psd", "transparent, 4 colors, 8 bits"), ("psd", "layers, 16 bits, compression 3, large: False"),
    ];

    public static TheoryData<string> Formats => [.. Modes.All.Select(mode => mode.Format).Except(["svg", "pdf"])];

    [Theory]
    [MemberData(nameof(Formats))]
    public Task EveryGeometricOption_MatchesImageMagick(string format)
    {
        var modes = Modes.All.Where(mode => mode.Format == format).ToList();
        var chosen = Variants.Where(variant => variant.Format == format)
            .Select(variant => modes.Single(mode => mode.Name == variant.Name)).Prepend(modes[0]);
        var sources = new Dictionary<(Mode, int, bool), (byte[] File, Raster Pixels)>();
        return ConformanceTable.RunAsync(
            format + "-geometry",
            [.. from mode in chosen from geometry in GeometryCases.All select (Mode: mode, Geometry: geometry)],
            each => $"{each.Mode.Name}, {each.Geometry.Query}",
            (each, seed) =>
            {
                // libvips drops a partial last pixel when it shrinks a JPEG on load (a documented problem).
                var isAligned = each.Geometry.Resamples && (format == "jpeg" || each.Mode.Name == "a JPEG");
                var key = (each.Mode, seed, isAligned);
                if (!sources.TryGetValue(key, out var source))
                    sources[key] = source = each.Mode.CreateSource(GeometryCases.Paint(seed, isAligned ? 8 : 1));
                return FindMismatchAsync(each.Mode, each.Geometry, source.File, source.Pixels);
            },
            RoundsMax);
    }

    private async Task<string?> FindMismatchAsync(Mode mode, GeometryCase geometry, byte[] file, Raster pixels)
    {
        var outcome = await kernels.TryAsync(file, $"{mode.Transform}&{geometry.Query}");
        using var image = outcome.Image;
        if (image is null) return $"{outcome.Failure}: {outcome.Reason}";
        return ImageComparison.FindMismatch(
            geometry.Expect(pixels), Raster.From(image.Bytes.ToArray()),
            geometry.Resamples ? Resampled : mode.Tolerance);
    }
}
