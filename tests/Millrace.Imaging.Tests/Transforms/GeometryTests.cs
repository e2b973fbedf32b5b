using CsCheck;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class GeometryTests
{
    /// <summary>Dimensions that are small enough not to saturate. Saturation has a separate test.</summary>
    private static readonly Gen<int> Dimension = Gen.OneOf(Gen.Int[1, 40], Gen.Int[1, 4000], Gen.Int[1, 30_000]);

    private static readonly Gen<Transform> Boxes =
        from width in Dimension.Nullable()
        from height in Dimension.Nullable()
        from fit in Gen.OneOf(Fit.Inside, Fit.Cover, Fit.Contain, Fit.Fill)
        from enlarge in Gen.Bool
        from extend in Gen.Bool
        select CanonicalTransform.Normalize(new Transform
        {
            Width = width,
            Height = height,
            Fit = fit,
            Enlarge = enlarge,
            Extend = extend,
        });

    private static readonly Gen<Gravity> Gravities =
        from kind in Gen.Enum<GravityKind>()
        from x in Gen.Int[0, Geometry.FullScale]
        from y in Gen.Int[0, Geometry.FullScale]
        from focus in Gen.Bool
        select kind == GravityKind.Smart ? Gravity.Smart : new Gravity(kind, x, y, focus);

    [Fact]
    public void PlanScale_CropFitsImageAndCanvas() =>
        Gen.Select(Boxes, Dimension, Dimension).Sample((t, width, height) =>
    {
        var plan = Geometry.PlanScale(t, width, height);

        Assert.InRange(plan.CropWidth, 1, Math.Min(plan.ScaledWidth, plan.CanvasWidth));
        Assert.InRange(plan.CropHeight, 1, Math.Min(plan.ScaledHeight, plan.CanvasHeight));
    }, iter: 10_000);

    [Fact]
    public void PlanScale_WithoutEnlarge_NeverUpscales() =>
        Gen.Select(Boxes.Where(t => !t.Enlarge), Dimension, Dimension).Sample((t, width, height) =>
        {
            var plan = Geometry.PlanScale(t, width, height);

            Assert.InRange(plan.ScaledWidth, 1, width);
            Assert.InRange(plan.ScaledHeight, 1, height);
        }, iter: 10_000);

    [Fact]
    public void PlanScale_UnlessFill_PreservesAspectRatioWithinHalfPixel() =>
        Gen.Select(Boxes.Where(t => t.Fit != Fit.Fill), Dimension, Dimension).Sample((t, width, height) =>
        {
            var plan = Geometry.PlanScale(t, width, height);

            var exactWidth = (double)plan.ScaledHeight * width / height;
            var exactHeight = (double)plan.ScaledWidth * height / width;
            Assert.True(Near(plan.ScaledWidth, exactWidth) || Near(plan.ScaledHeight, exactHeight));
        }, iter: 10_000);

    [Fact]
    public void PlanScale_WithInsideOrContain_FitsAndTouchesBox() =>
        Gen.Select(Boxes.Where(t => t.Fit is Fit.Inside or Fit.Contain), Dimension, Dimension).Sample(
            (t, width, height) =>
        {
            var plan = Geometry.PlanScale(t, width, height);

            Assert.InRange(plan.ScaledWidth, 1, t.Width ?? int.MaxValue);
            Assert.InRange(plan.ScaledHeight, 1, t.Height ?? int.MaxValue);
            Assert.True(plan.ScaledWidth == t.Width || plan.ScaledHeight == t.Height
                || (!t.Enlarge && (plan.ScaledWidth, plan.ScaledHeight) == (width, height))
                || t is { Width: null, Height: null });
        }, iter: 10_000);

    [Fact]
    public void PlanScale_WithCover_CropsToBoxOrImageSize() =>
        Gen.Select(Boxes.Where(t => t.Fit == Fit.Cover), Dimension, Dimension).Sample((t, width, height) =>
        {
            var plan = Geometry.PlanScale(t, width, height);

            Assert.Equal(t.Enlarge ? t.Width : Math.Min(t.Width!.Value, width), plan.CropWidth);
            Assert.Equal(t.Enlarge ? t.Height : Math.Min(t.Height!.Value, height), plan.CropHeight);
        }, iter: 10_000);

    [Fact]
    public void PlanScale_WithNeutralZoom_MatchesPlainPlan() =>
        Gen.Select(Boxes, Dimension, Dimension).Sample((t, width, height) =>
        {
            // A zoom of 1 has no effect but selects the factor-based calculation, which can round half a pixel either
            // way.
            var plan = Geometry.PlanScale(t with { Zoom = new Zoom(1, 1) }, width, height);
            var plain = Geometry.PlanScale(t, width, height);

            if (IsHalf(plain, width, height)) Assert.InRange(plan.ScaledWidth - plain.ScaledWidth, -1, 1);
            else Assert.Equal(plain, plan);
        }, iter: 10_000);

    // Returns whether a proportionally scaled dimension is within 0.001 of a half-pixel boundary.
    private static bool IsHalf(ScalePlan plan, int width, int height)
    {
        double[] exact = [(double)plan.ScaledHeight * width / height, (double)plan.ScaledWidth * height / width];
        return exact.Any(side => Math.Abs(side - Math.Floor(side) - 0.5) < 0.001);
    }

    [Fact]
    public void PlanScale_WithContainOrExtend_CanvasEqualsBox() =>
        Gen.Select(Boxes.Where(t => t.Fit == Fit.Contain || t.Extend), Dimension, Dimension).Sample(
            (t, width, height) =>
        {
            var plan = Geometry.PlanScale(t, width, height);

            Assert.Equal(t.Width ?? plan.CropWidth, plan.CanvasWidth);
            Assert.Equal(t.Height ?? plan.CropHeight, plan.CanvasHeight);
        }, iter: 10_000);

    [Theory]
    [InlineData("width=300", 2000, 1125, "300x169 300x169 300x169")]
    [InlineData("height=300", 2000, 1125, "533x300 533x300 533x300")]
    [InlineData("width=300&height=300", 2000, 1125, "300x169 300x169 300x169")]
    [InlineData("width=3000", 2000, 1125, "2000x1125 2000x1125 2000x1125")]
    [InlineData("width=4000&enlarge=1", 2000, 1125, "4000x2250 4000x2250 4000x2250")]
    [InlineData("width=300&height=300&fit=cover", 2000, 1125, "533x300 300x300 300x300")]
    [InlineData("width=2500&height=100&fit=cover", 2000, 1125, "2000x1125 2000x100 2000x100")]
    [InlineData("width=2500&height=100&fit=cover&extend=1", 2000, 1125, "2000x1125 2000x100 2500x100")]
    [InlineData("width=300&height=300&fit=contain", 2000, 1125, "300x169 300x169 300x300")]
    [InlineData("width=3000&height=3000&fit=contain", 2000, 1125, "2000x1125 2000x1125 3000x3000")]
    [InlineData("width=300&height=3000&fit=fill", 2000, 1125, "300x1125 300x1125 300x1125")]
    [InlineData("width=300&height=3000&fit=fill&enlarge=1", 2000, 1125, "300x3000 300x3000 300x3000")]
    [InlineData("width=1", 10, 65535, "1x6554 1x6554 1x6554")]
    [InlineData("height=1", 10, 65535, "1x1 1x1 1x1")]
    [InlineData("", 7, 9, "7x9 7x9 7x9")]
    public void PlanScale_MatchesExamples(string query, int width, int height, string expected)
    {
        var plan = Geometry.PlanScale(TransformParser.Parse(query).Value!.Transform, width, height);

        Assert.Equal(expected, $"{plan.ScaledWidth}x{plan.ScaledHeight} {plan.CropWidth}x{plan.CropHeight} "
            + $"{plan.CanvasWidth}x{plan.CanvasHeight}");
    }

    [Fact]
    public void GetPosition_StaysWithinBounds() =>
        Gen.Select(Gravities, Dimension, Dimension, Dimension, Dimension).Sample(
            (gravity, outerWidth, outerHeight, width, height) =>
        {
            var (x, y) = Geometry.GetPosition(gravity, outerWidth, outerHeight, width, height);

            Assert.InRange(x, 0, Math.Max(0, outerWidth - width));
            Assert.InRange(y, 0, Math.Max(0, outerHeight - height));
        }, iter: 10_000);

    [Theory]
    [InlineData("north-west,10,20", 10, 20)]
    [InlineData("south-east,10,20", 40, 80)]
    [InlineData("center,-10,10%", 15, 70)]
    [InlineData("north,0,-5", 25, 0)]
    [InlineData("west,1000,0", 50, 50)]
    public void GetPosition_WithOffsets_MovesAwayFromEdge(string gravity, int left, int top)
    {
        var parsed = TransformParser.Parse([new("width", "1"), new("height", "1"), new("fit", "cover"),
            new("gravity", gravity)]).Value!.Transform;

        Assert.Equal((left, top), Geometry.GetPosition(parsed.Gravity, 100, 200, 50, 100));
        Assert.Equal(gravity, TransformParameters.Find("gravity")!.Write(parsed));
    }

    [Fact]
    public void GetPosition_WithFocusOnCompassPoint_MatchesCompassGravity() =>
        Gen.Select(Gen.OneOf(0, 5_000, 10_000), Dimension, Dimension).Sample((point, outer, inner) => Assert.Equal(
            Geometry.GetPosition(new Gravity(GravityKind.Point, point, point), outer, outer, inner, inner),
            Geometry.GetPosition(
                new Gravity(GravityKind.Point, point, point, Focus: true), outer, outer, inner, inner)),
            iter: 10_000);

    [Theory]
    [InlineData(5_000, 5_000, false, 25, 50)]
    [InlineData(0, 10_000, false, 0, 100)]
    [InlineData(2_500, 2_500, false, 12, 25)]
    [InlineData(2_500, 2_500, true, 0, 0)]
    [InlineData(6_000, 6_000, true, 35, 70)]
    [InlineData(9_000, 9_000, true, 50, 100)]
    public void GetPosition_WhenCroppingToHalf_AlignsEdgeOrCentersFocus(int x, int y, bool focus, int left, int top)
    {
        var place = Geometry.GetPosition(new Gravity(GravityKind.Point, x, y, focus), 100, 200, 50, 100);

        Assert.Equal((left, top), place);
    }

    private static bool Near(int side, double exact) => Math.Abs(side - Math.Max(1, exact)) <= 0.5 + 1e-6;
}
