using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Checks that the comparison detects errors that barely change the mean.</summary>
public sealed class ImageComparisonTests
{
    private static readonly Raster White = Raster.Paint(101, 67, (_, _) => ColorAssert.White);

    [Theory]
    [InlineData(0, 0, 101, 1, 231)]
    [InlineData(0, 66, 101, 1, 231)]
    [InlineData(0, 0, 1, 67, 231)]
    [InlineData(100, 0, 1, 67, 231)]
    [InlineData(46, 30, 4, 4, 0)]
    [InlineData(97, 63, 3, 3, 0)]
    public void FindMismatch_WithLocalError_ReportsIt(int left, int top, int width, int height, byte gray)
    {
        var actual = Raster.Paint(White.Width, White.Height, (x, y) =>
            x >= left && x < left + width && y >= top && y < top + height ? new Color(gray, gray, gray) : White[x, y]);

        Assert.InRange(actual.Error(White), 0, 1);
        Assert.NotNull(ImageComparison.FindMismatch(White, actual, Tolerance.Lossy));
    }

    [Fact]
    public void FindMismatch_WithOtherDimensions_ReportsIt() =>
        Assert.NotNull(ImageComparison.FindMismatch(White, White.Crop(0, 0, 100, 67), Tolerance.Lossy));

    [Fact]
    public void FindMismatch_WhenOnlyInvisibleColorsDiffer_ReportsNothing() => Assert.Null(ImageComparison.FindMismatch(
        Raster.Paint(3, 3, (_, _) => ColorAssert.Clear), Raster.Paint(3, 3, (_, _) => new Color(9, 99, 199, 0)),
        Tolerance.Exact));
}
