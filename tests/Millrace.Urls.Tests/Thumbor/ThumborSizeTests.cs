using CsCheck;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Thumbor;

namespace Millrace.Urls.Tests.Thumbor;

/// <summary>Compares sizes and crop windows with formulas in decimal arithmetic that follow thumbor's rules.</summary>
public sealed class ThumborSizeTests
{
    private static readonly ThumborDialect Dialect = new();
    private static readonly Gen<int> Side = Gen.OneOf(Gen.Int[8, 40], Gen.Int[8, 2_000]);
    private static readonly Gen<int> Requested = Gen.Frequency((1, Gen.Const(0)), (4, Gen.Int[1, 250]), (2, Side));

    [Theory]
    [InlineData("0x350", 600, 800, 262, 350)]
    [InlineData("x", 600, 800, 600, 800)]
    [InlineData("origx100", 600, 800, 600, 100)]
    [InlineData("1000x1000", 600, 800, 1000, 1000)]
    [InlineData("fit-in/1000x1000", 600, 800, 600, 800)]
    [InlineData("fit-in/999x350", 600, 800, 263, 350)]
    [InlineData("full-fit-in/500x400", 200, 250, 500, 625)]
    [InlineData("adaptive-fit-in/400x300", 600, 800, 300, 400)]
    [InlineData("adaptive-fit-in/400x300", 800, 800, 300, 300)]
    [InlineData("100x100:300x9999", 600, 800, 200, 700)]
    [InlineData("700x0:900x100", 600, 800, 600, 800)]
    [InlineData("0.25x0:0.75x1.0", 600, 800, 300, 800)]
    [InlineData("1000x100/filters:no_upscale()", 600, 800, 600, 100)]
    [InlineData("fit-in/2000x1001/filters:upscale()", 600, 800, 750, 1001)]
    [InlineData("fit-in/1000x300/filters:fill(red)", 600, 800, 1000, 300)]
    [InlineData("fit-in/30000x30/filters:fill(red)", 600, 800, 30000, 30)]
    [InlineData("fit-in/1000x300/filters:fill(blur):rotate(90)", 600, 800, 300, 1000)]
    [InlineData("fit-in/100x100/1x2:3x4/filters:fill(red)", 600, 800, 104, 106)]
    [InlineData("301x201/filters:proportion(0.5)", 600, 800, 150, 100)]
    [InlineData("trim/full-fit-in/500x400", 200, 250, 500, 625)]
    [InlineData("trim/full-fit-in/50x50", 800, 400, 100, 50)]
    [InlineData("trim/300x200/filters:rotate(270)", 600, 800, 200, 300)]
    public void Size_WithExample_MatchesThumbor(string options, int width, int height, int toWidth, int toHeight) =>
        Assert.Equal((toWidth, toHeight), Read(options).GetSize(width, height));

    [Fact]
    public void Size_WithAnyModeAndSource_MatchesFormula() => Gen.Select(
        Side, Side, Requested, Requested,
        DialectTesting.Pick("", "fit-in/", "full-fit-in/", "adaptive-fit-in/", "adaptive-full-fit-in/"),
        Gen.Bool, Gen.Bool)
        .Sample((width, height, boxWidth, boxHeight, mode, noUpscale, isTurned) =>
        {
            var filters = (noUpscale ? "no_upscale():" : "") + (isTurned ? "rotate(90)" : "rotate(0)");
            var url = Read($"{mode}{boxWidth}x{boxHeight}/filters:{filters}");

            if (noUpscale) (boxWidth, boxHeight) = (Math.Min(boxWidth, width), Math.Min(boxHeight, height));
            var (x, y) = GetExpectedSize(mode, width, height, boxWidth, boxHeight);
            if (Math.Max(x, y) > Transform.SideMax) return;
            Assert.Equal(isTurned ? (y, x) : (x, y), url.GetSize(width, height));
        }, iter: 10_000, seed: DialectTesting.Seed, threads: 1);

    [Fact]
    public void Window_WithAnyAlignment_MatchesFormula() => Gen.Select(
        Side, Side, Gen.Int[4, 400], Gen.Int[4, 400], Gen.Int[0, 2], Gen.Int[0, 2])
        .Sample((width, height, boxWidth, boxHeight, across, down) =>
        {
            // Windows of ratios that are close, or that would be empty, follow special rules.
            if (Math.Abs(((decimal)width / height) - ((decimal)boxWidth / boxHeight)) < 0.011m) return;
            var alignment = "left center right".Split(' ')[across] + "/" + "top middle bottom".Split(' ')[down];
            var transform = Read($"{boxWidth}x{boxHeight}/{alignment}").ResolveFor(width, height);

            var cutWidth = Math.Min(width, decimal.Ceiling((decimal)boxWidth * height / boxHeight));
            var cutHeight = Math.Clamp(decimal.Round((decimal)boxHeight * width / boxWidth), 1, height);
            var left = decimal.Round(Math.Clamp((width * across / 2) - (cutWidth / 2), 0, width - cutWidth));
            var top = decimal.Round(Math.Clamp((height * down / 2) - (cutHeight / 2), 0, height - cutHeight));
            AssertWindow(new((int)left, (int)top, (int)cutWidth, (int)cutHeight), transform, width, height);
        }, iter: 10_000, seed: DialectTesting.Seed, threads: 1);

    [Theory]
    [InlineData("200x200/filters:focal(0x0:20x20)", 0)]
    [InlineData("200x200/left/filters:focal(400x0:420x20)", 310)]
    [InlineData("200x200/filters:focal(190x0:210x10):focal(590x0:610x30)", 400)]
    [InlineData("100x0:700x200/200x200/filters:focal(0x0:20x20):focal(500x0:520x20)", 410)]
    public void Window_WithFocalBoxes_IsCenteredOnTheirWeightedMean(string options, int left) =>
        AssertWindow(new(left, 0, 200, 200), Read(options).ResolveFor(1_000, 200), 1_000, 200);

    [Fact]
    public void Window_WithNearlyEqualRatios_IsNotCut() =>
        Assert.Equal("width=300&height=200&fit=fill&format=jpeg&progressive=true",
            Read("300x200").ResolveFor(1_502, 1_000).ToString());

    [Fact]
    public void FitIn_WithASmallerImage_AllowsTheSource() =>
        Assert.True(Read("fit-in/1000x1000").ResolveFor(300, 200).OrSource);

    // A crop area would disable shrink-on-load and the JPEG fast path.
    [Fact]
    public void Thumbnail_OfAnUprightJpeg_NeedsNoCropArea() =>
        Assert.True(Read("300x200").ResolveFor(4_000, 3_000) is { Crop: null, Enlarge: false, AutoOrient: true });

    private static ImageUrl Read(string options) => Dialect.ReadImage($"/unsafe/{options}/a.jpg");

    private static (int, int) GetExpectedSize(string mode, decimal width, decimal height, decimal x, decimal y)
    {
        if (x + y == 0) (x, y) = (width, height);
        if (x == 0) x = Math.Max(1, decimal.Round(y * width / height, MidpointRounding.ToEven));
        if (y == 0) y = Math.Max(1, decimal.Round(x * height / width, MidpointRounding.ToEven));
        if (mode.Length == 0) return ((int)x, (int)y);
        if (mode.StartsWith('a') && (width - height) * (x - y) < 0) (x, y) = (y, x);
        var scale = mode.Contains("full", StringComparison.Ordinal)
            ? Math.Max(x / width, y / height)
            : Math.Min(1, Math.Min(x / width, y / height));
        return (RoundUp(width * scale), RoundUp(height * scale));

        static int RoundUp(decimal side) => (int)Math.Max(1, side + 0.500000001m);
    }

    // A window that is cut after scaling may be off by one output pixel.
    private static void AssertWindow(PixelRectangle expected, Transform transform, int width, int height)
    {
        if (transform.Crop is not null)
        {
            Assert.Equal(expected, Geometry.GetCropRegion(transform, width, height));
            return;
        }
        var plan = Geometry.PlanScale(transform, width, height);
        var (x, y) = Geometry.GetPosition(
            transform.Gravity, plan.ScaledWidth, plan.ScaledHeight, plan.CropWidth, plan.CropHeight);
        Assert.Equal((double)expected.X * plan.ScaledWidth / width, x, tolerance: 1);
        Assert.Equal((double)expected.Y * plan.ScaledHeight / height, y, tolerance: 1);
    }
}
