using Millrace.Core.Tickets;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Core.Tests.Tickets;

public sealed class LaneSelectorTests
{
    [Theory]
    [InlineData(ImageFormat.Jpeg, 4000, 3000, 1, "width=300", Lane.Interactive)]
    [InlineData(ImageFormat.Jpeg, 4000, 3000, 1, "width=300&format=avif", Lane.Heavy)]
    [InlineData(ImageFormat.Avif, 400, 300, 1, "width=300", Lane.Heavy)]
    [InlineData(ImageFormat.Avif, 400, 300, 1, "width=300&format=jpeg", Lane.Interactive)]
    [InlineData(ImageFormat.Jpeg, 5001, 5000, 1, "width=300", Lane.Heavy)]
    [InlineData(ImageFormat.Jpeg, 5000, 5000, 1, "width=300", Lane.Interactive)]
    [InlineData(ImageFormat.Gif, 400, 300, 2, "width=300", Lane.Heavy)]
    [InlineData(ImageFormat.Gif, 400, 300, 2, "width=300&frames=1", Lane.Interactive)]
    [InlineData(ImageFormat.Gif, 400, 300, 2, "width=300&format=png", Lane.Interactive)]
    public void SelectLane_DependsOnConversionCost(
        ImageFormat format, int width, int height, int frames, string query, Lane lane)
    {
        var transform = TransformParser.Parse(query).Value!.Transform;

        Assert.Equal(lane, LaneSelector.SelectLane(new ImageHeader(format, width, height, frames), transform));
    }

    [Theory]
    [InlineData(ImageFormat.Jpeg, 4000, 3000, 1, "width=300", true)]
    [InlineData(ImageFormat.Png, 5000, 2500, 1, "width=1000&height=1000&fit=contain&format=webp", true)]
    [InlineData(ImageFormat.Jpeg, 5001, 2500, 1, "width=300", false)]
    [InlineData(ImageFormat.Jpeg, 1001, 1000, 1, "", false)]
    [InlineData(ImageFormat.Jpeg, 1000, 1000, 1, "padding=1", false)]
    [InlineData(ImageFormat.Avif, 400, 300, 1, "width=300&format=jpeg", false)]
    [InlineData(ImageFormat.Jpeg, 400, 300, 1, "width=300&format=avif", false)]
    [InlineData(ImageFormat.Gif, 400, 300, 2, "width=300", false)]
    [InlineData(ImageFormat.Gif, 400, 300, 2, "width=300&frames=1", true)]
    public void IsBrief_DependsOnSourceAndOutputSize(
        ImageFormat format, int width, int height, int frames, string query, bool isBrief)
    {
        var transform = TransformParser.Parse(query).Value!.Transform;

        Assert.Equal(isBrief, LaneSelector.IsBrief(new ImageHeader(format, width, height, frames), transform));
    }

    [Theory]
    [InlineData(4000, 300)]
    [InlineData(300, 4000)]
    public void IsBrief_WithOnlyWidth_ConsidersBothOrientations(int width, int height)
    {
        var transform = TransformParser.Parse("width=1000&enlarge=true").Value!.Transform;

        Assert.False(LaneSelector.IsBrief(new ImageHeader(ImageFormat.Jpeg, width, height, 1), transform));
    }
}
