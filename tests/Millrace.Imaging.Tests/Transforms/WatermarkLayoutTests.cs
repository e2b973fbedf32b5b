using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class WatermarkLayoutTests
{
    [Theory]
    [InlineData("own", 40, 20)]
    [InlineData("25%25,25%25", 50, 25)]
    [InlineData("100,0", 100, 50)]
    [InlineData("0,10", 20, 10)]
    [InlineData("1000%25,1000%25", 2000, 1000)]
    public void GetScaledSize_PreservesAspectRatio(string size, int width, int height)
    {
        var mark = Mark($"watermark-size={size}");

        Assert.Equal((width, height), WatermarkLayout.GetScaledSize(mark.Size!.Value, 200, 100, 40, 20));
    }

    [Theory]
    [InlineData("center", 80, 40)]
    [InlineData("north-west", 0, 0)]
    [InlineData("south-east", 160, 80)]
    [InlineData("south-east,10,10%25", 150, 70)]
    [InlineData("center,-10,5", 70, 45)]
    [InlineData("north-west,-1000,1000", -39, 99)]
    public void GetPosition_KeepsAtLeastOnePixelVisible(string gravity, int x, int y)
    {
        var mark = Mark($"watermark-gravity={gravity}");

        Assert.Equal((x, y), WatermarkLayout.GetPosition(mark.Gravity, (200, 100), (40, 20), density: 1));
    }

    private static Watermark Mark(string query) =>
        TransformParser.Parse($"watermark=upload&{query}").Value!.Transform.Watermark!;
}
