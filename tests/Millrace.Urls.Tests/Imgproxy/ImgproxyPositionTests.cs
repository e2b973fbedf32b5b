using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

/// <summary>Checks that image URLs round positions as imgproxy does, and that the API keeps equal margins.</summary>
public sealed class ImgproxyPositionTests
{
    [Theory]
    [InlineData("c:100:0", 0)]
    [InlineData("c:99:0", 1)]
    [InlineData("c:98:0", 2)]
    [InlineData("c:97:0", 2)]
    [InlineData("c:96:0", 2)]
    [InlineData("c:94:0", 4)]
    [InlineData("c:50:0:ce:-3:0", 23)]
    [InlineData("c:50:0:no", 26)]
    [InlineData("c:50:0:ea", 50)]
    [InlineData("c:11:0:fp:0.3:0.5", 25)]
    [InlineData("c:10:0:fp:0.255:0.5", 21)]
    [InlineData("c:10:0:fp:0.265:0.5", 21)]
    public void GetCropRegion_For100PixelsOfWidth_StartsWhereImgproxyDoes(string options, int left) =>
        Assert.Equal(left, Geometry.GetCropRegion(Read(options), 100, 10)!.Value.X);

    [Theory]
    [InlineData(50, 26)]
    [InlineData(52, 24)]
    [InlineData(104, -2)]
    public void GetPosition_ForCenteredWatermark_StartsWhereImgproxyDoes(int width, int left)
    {
        var transform = Read("wm:1");

        var position = WatermarkLayout.GetPosition(
            transform.Watermark!.Gravity, (100, 100), (width, 10), 1, transform.Centering);

        Assert.Equal(left, position.X);
    }

    [Fact]
    public void GetCropRegion_ForApiTransform_KeepsEqualMargins() =>
        Assert.Equal(1, Geometry.GetCropRegion(TransformParser.Parse("crop=98,10").Value!.Transform, 100, 10)!.Value.X);

    [Fact]
    public void Read_WhenNothingIsPositioned_EqualsApiTransform() =>
        Assert.Equal("width=50", Read("w:50/kcr:0").ToString());

    private static Transform Read(string options) =>
        ImageUrlReader.Read($"/s/{options}/plain/https://a/b", ImageUrlRules.Default).Value!.Transform;
}
