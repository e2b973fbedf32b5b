using System.Numerics;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Urls;
using Millrace.Urls.Cloudflare;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Thumbor;
using static System.FormattableString;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>
/// Compares the results of random URLs with a model of each dialect's order of operations. The color of each tile of
/// the source is its position.
/// </summary>
public sealed class DialectOrderTests(Kernels kernels)
{
    private const int Cases = 96;

    // In source pixels, for the size of a tile, JPEG's error and the rounding of two crops.
    private const int DistanceMax = 7;

    private static readonly Raster Grid = Raster.Paint(250, 190, (x, y) => new Color((byte)(x | 1), (byte)(y | 1), 99));
    private static readonly ImageUrlRules Rules = new() { BaseUrl = "local:///", RespectsOrientation = true };
    private static readonly string[] Compass = ["nowe", "no", "noea", "we", "ce", "ea", "sowe", "so", "soea"];

    private readonly Random _random = new(1);

    private delegate SourceView Cropping(SourceView view, float width, float height);

    [Fact]
    public Task Imgproxy_RotatesAndFlips_ThenCropsAndResizes() => CheckAsync(new ImgproxyDialect(), (view, c) =>
    {
        var (gravity, own) = (PickGravity(), PickGravity());
        var (width, share, hasOwn) = (_random.Next(60, 150), _random.Next(3, 7) / 10f, Toss());
        view = view.Turn(c.Turns).Flip(c.Horizontal, c.Vertical);
        view = (hasOwn ? own : gravity).Crop(view, width, share * view.Height);
        return (
            Invariant($"/unsafe/c:{width}:{share}{(hasOwn ? ":" + own.Text : "")}/rot:{90 * c.Turns}/g:{gravity.Text}")
            + $"/fl:{c.Horizontal}:{c.Vertical}/rs:fill:{c.Width}:{c.Height}:1/f:png/plain/a",
            gravity.Crop(view.ScaleToCover(c.Width, c.Height), c.Width, c.Height));
    });

    [Fact]
    public Task Thumbor_CropsAndResizes_ThenFlipsAndRotates() => CheckAsync(new ThumborDialect(), (view, c) =>
    {
        var ((left, top, width, height), x, y, crops) = (PickArea(), _random.Next(3), _random.Next(3), Toss());
        if (crops) view = view.Crop(left, top, width, height);
        return (
            $"/unsafe/{(crops ? $"{left}x{top}:{left + width}x{top + height}" : "trim")}"
            + $"/{(c.Horizontal ? "-" : "")}{c.Width}x{(c.Vertical ? "-" : "")}{c.Height}"
            + $"/{((string[])["left", "center", "right"])[x]}/{((string[])["top", "middle", "bottom"])[y]}"
            + $"/filters:rotate({90 * c.Turns}):format(png)/a",
            view.ScaleToCover(c.Width, c.Height).CropAround(x / 2f, y / 2f, c.Width, c.Height)
                .Flip(c.Horizontal, c.Vertical).Turn(4 - c.Turns));
    });

    [Fact]
    public Task Cloudflare_TrimsAndFlips_ThenRotatesAndResizes() => CheckAsync(new CloudflareDialect(), (view, c) =>
    {
        var ((left, top, width, height), x, y) = (PickArea(), _random.Next(11) / 10f, _random.Next(11) / 10f);
        var flip = (c.Horizontal ? "h" : "") + (c.Vertical ? "v" : "");
        return (
            Invariant($"/cdn-cgi/image/w={c.Width},h={c.Height},fit=cover,g={x}x{y},rotate={90 * c.Turns},f=png")
            + (flip.Length > 0 ? ",flip=" + flip : "")
            + $",trim.left={left},trim.top={top},trim.width={width},trim.height={height}/a",
            view.Crop(left, top, width, height).Flip(c.Horizontal, c.Vertical).Turn(c.Turns)
                .ScaleToCover(c.Width, c.Height).CropAround(x, y, c.Width, c.Height));
    });

    private async Task CheckAsync(IUrlDialect dialect, Func<SourceView, Case, (string, SourceView)> create)
    {
        var (jpeg, stored) = (Oriented.Jpeg(Grid, 1), new SourceView(Grid.Width, Grid.Height, (x, y) => new(x, y)));
        for (var i = 0; i < Cases; i++)
        {
            var orientation = 1 + (i % 8);
            var source = Oriented.SetOrientation(jpeg, orientation);
            var (target, expected) = create(
                stored.Orient(orientation),
                new(_random.Next(80, 160), _random.Next(80, 160), _random.Next(4), Toss(), Toss()));
            var url = (ParsedImageUrl)dialect.Parse(target, new([], 32) { AllowsUnsigned = true }, Rules);
            var header = ShapeProbe.AddShape(new(ImageFormat.Jpeg, Grid.Width, Grid.Height), source);

            var found = await kernels.RasterAsync(source, url.Url.ResolveTransform(null, header).ToString());

            Assert.Equal((target, (int)expected.Width, (int)expected.Height), (target, found.Width, found.Height));
            foreach (var (x, y) in ((int, int)[])[(3, 3), (found.Width - 4, 3), (3, found.Height - 4)])
            {
                var shown = new Vector2(found[x, y].Red, found[x, y].Green);
                var right = expected.Locate(x + 0.5f, y + 0.5f);
                Assert.True(
                    Vector2.Distance(shown, right) <= DistanceMax,
                    $"{target} with orientation {orientation} shows {shown} instead of {right}.");
            }
        }
    }

    private (string Text, Cropping Crop) PickGravity()
    {
        var (point, x, y) = (_random.Next(Compass.Length + 2), _random.Next(11) / 10f, _random.Next(11) / 10f);
        if (point >= Compass.Length) return (Invariant($"fp:{x}:{y}"), (view, w, h) => view.CropAround(x, y, w, h));
        var (pixels, share) = (_random.Next(-20, 40), _random.Next(-10, 20) / 100f);
        return (Invariant($"{Compass[point]}:{pixels}:{share}"), (view, w, h) => view.Crop(
            Align(point % 3, view.Width - w, pixels), Align(point / 3, view.Height - h, share * view.Height), w, h));

        static float Align(int halves, float spare, float offset) =>
            (spare * halves / 2) + (halves == 2 ? -offset : offset);
    }

    private PixelRectangle PickArea() =>
        new(_random.Next(60), _random.Next(60), _random.Next(50, 130), _random.Next(50, 130));

    private bool Toss() => _random.Next(2) == 1;

    private sealed record Case(int Width, int Height, int Turns, bool Horizontal, bool Vertical);
}
