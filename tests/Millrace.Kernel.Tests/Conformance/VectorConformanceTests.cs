using System.Globalization;
using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Converts random drawings with every geometric option, and compares SVG with Chromium and PDF with poppler. Each case
/// uses a different drawing.
/// </summary>
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class VectorConformanceTests(Kernels kernels)
{
    // The screenshot is a grid with one cell per case.
    private const int CellSide = 256;
    private const int Columns = 6;

    // The other renderers draw larger, and their images are then averaged. poppler's antialiasing is coarse, and
    // Chromium dithers gradients, approximates curves and moves glyphs to quarter pixels.
    private const int PopplerOversampling = 4;
    private const int ChromiumOversampling = 2;
    private const int OversampledSide = CellSide * ChromiumOversampling;

    private static readonly ExternalTool Poppler = new("pdftoppm", "poppler-utils");
    private static readonly int[] Cases = [.. Enumerable.Range(0, VectorCase.All.Count)];

    // Allows differences in antialiasing and in the subpixel positions of glyphs. An edge that is off by one pixel
    // causes a region error of up to 32.
    private static readonly Tolerance Antialiasing = new(1, 20, 6);

    [Fact]
    public Task Svg_MatchesChromium()
    {
        (int Seed, Raster Image)? sheet = null;
        return ConformanceTable.RunAsync("svg-chromium", Cases, GetName, (index, seed) =>
        {
            if (sheet?.Seed != seed) sheet = (seed, TakeScreenshot(seed));
            return FindMismatchAsync(
                CreateScene(index, seed).ToSvg(), VectorCase.All[index], GetCell(sheet.Value.Image, index));
        });
    }

    [Fact]
    public Task Pdf_MatchesPoppler() => ConformanceTable.RunAsync("pdf-poppler", Cases, GetName, (index, seed) =>
    {
        var (pdf, each) = (CreateScene(index, seed).ToPdf(), VectorCase.All[index]);
        return FindMismatchAsync(pdf, each, DrawWithPoppler(pdf, each));
    });

    private static string GetName(int index) => VectorCase.All[index].Transform;

    private static VectorScene CreateScene(int index, int seed) => new(unchecked((seed * 101) + index));

    private async Task<string?> FindMismatchAsync(byte[] source, VectorCase each, Raster drawn)
    {
        var outcome = await kernels.TryAsync(source, each.Transform);
        using var image = outcome.Image;
        return image is null
            ? $"{outcome.Failure}: {outcome.Reason}"
            : ImageComparison.FindMismatch(each.Finish(drawn), Raster.From(image.Bytes.ToArray()), Antialiasing);
    }

    // The images have no width or height, so the browser determines their declared size itself.
    private static Raster TakeScreenshot(int seed)
    {
        var page = new StringBuilder("<!DOCTYPE html><style>div,img{position:absolute;transform-origin:0 0}</style>");
        page.Append(CultureInfo.InvariantCulture, $"<div style='left:0;top:0;scale:{ChromiumOversampling}'>");
        foreach (var (index, each) in VectorCase.All.Index())
        {
            var (x, y, width, height) = each.Region;
            var (across, down) = GetScale(each);
            page.Append(
                CultureInfo.InvariantCulture,
                $"""
                <div style="left:{index % Columns * CellSide}px;top:{index / Columns * CellSide}px;
                 width:{width}px;height:{height}px;overflow:hidden">
                <img style="transform:matrix({across},0,0,{down},{-x},{-y})"
                 src="data:image/svg+xml;base64,{Convert.ToBase64String(CreateScene(index, seed).ToSvg())}"></div>
                """);
        }
        // The spare row makes up for the part of the window that is not the page.
        return Browser.TakeScreenshot(
            page.ToString(), Columns * OversampledSide, ((Cases.Length / Columns) + 1) * OversampledSide);
    }

    private static Raster GetCell(Raster screenshot, int index)
    {
        var region = VectorCase.All[index].Region;
        using var cell = screenshot.Crop(
            index % Columns * OversampledSide, index / Columns * OversampledSide,
            region.Width * ChromiumOversampling, region.Height * ChromiumOversampling).ToMagick();
        return Average(cell, region.Width, region.Height);
    }

    private static Raster DrawWithPoppler(byte[] pdf, VectorCase each)
    {
        var (x, y, width, height) = each.Region;
        var (across, down) = GetScale(each);
        // pdftoppm swaps two different resolutions on a rotated page, so the page is stretched afterward instead.
        var scale = PopplerOversampling * (across == down ? across : Math.Ceiling(Math.Max(across, down)));
        (string Name, double Value)[] options =
            [("-r", 72), ("-x", x / across), ("-y", y / down), ("-W", width / across), ("-H", height / down)];
        var numbers = options.SelectMany(option =>
            (string[])[option.Name, Math.Round(option.Value * scale).ToString(CultureInfo.InvariantCulture)]);
        using var image = new MagickImage(
            Poppler.Run(pdf, "page.pdf", "page.ppm", [.. numbers, "-cropbox", "-singlefile", "page.pdf", "page"]));
        return Average(image, width, height);
    }

    private static Raster Average(MagickImage image, int width, int height)
    {
        image.Scale(new MagickGeometry((uint)width, (uint)height) { IgnoreAspectRatio = true });
        return Raster.From(image);
    }

    private static (double X, double Y) GetScale(VectorCase each) =>
        ((double)each.Full.Width / VectorScene.Width, (double)each.Full.Height / VectorScene.Height);
}
