using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

/// <summary>Checks output sizes against examples from the tests and documentation of imgproxy.</summary>
public sealed class ImgproxySizeTests
{
    [Theory]
    [InlineData("rs:fit:50:50", 50, 25)]
    [InlineData("rs:fit:300:300", 200, 100)]
    [InlineData("rs:fit:300:125/el:1", 250, 125)]
    [InlineData("rs:fit:0:200/ex:1", 200, 200)]
    [InlineData("rs:fit:250:500/exar:1", 200, 400)]
    [InlineData("rs:fill:300:50", 200, 50)]
    [InlineData("rs:fill:100:300", 100, 100)]
    [InlineData("rs:fill-down:300:125", 200, 83)]
    [InlineData("rs:fill-down:250:300", 83, 100)]
    [InlineData("rs:fill:0:200/el:1", 400, 200)]
    [InlineData("rs:auto:100:80", 100, 80)]
    [InlineData("rs:auto:80:100", 80, 40)]
    [InlineData("rs:force:50:0", 50, 100)]
    [InlineData("rs:force:300:50", 200, 33)]
    [InlineData("mw:300", 300, 150)]
    [InlineData("mw:100/rs:fit:50:50", 50, 50)]
    [InlineData("rs:fit:50:50/z:2:3", 100, 75)]
    [InlineData("rs:fit:50:50/z:8", 200, 100)]
    [InlineData("z:0.5", 100, 50)]
    [InlineData("rs:fill:100:100/dpr:4", 100, 100)]
    [InlineData("rs:fill:100:100/dpr:4/el:1", 400, 400)]
    [InlineData("rs:fit:100:100/dpr:4/pd:10", 240, 140)]
    [InlineData("rs:fit:100:100/dpr:0.5/pd:10", 60, 35)]
    [InlineData("s:300:600/exar:1/dpr:0.5", 150, 300)]
    [InlineData("s:300:600/dpr:0.5", 150, 75)]
    [InlineData("s:1000:1000/dpr:0.5", 200, 100)]
    [InlineData("s:500:500/ex:1/dpr:0.5", 250, 250)]
    [InlineData("dpr:2", 200, 100)]
    [InlineData("mrd:50/rs:fill:1000:50", 50, 13)]
    [InlineData("mrd:200/rs:fit:100:100/pd:100:200:300:400", 200, 129)]
    [InlineData("c:100:50/car:1", 50, 50)]
    [InlineData("c:60:50:nowe/car:3:1", 150, 50)]
    [InlineData("c:100:90/car:3:1", 200, 67)]
    [InlineData("dpr:2/el:1", 400, 200)]
    public void GetResultSize_With200By100Source_MatchesImgproxy(string options, int width, int height)
    {
        var url = ImageUrlReader.Read($"/s/{options}/plain/https://a/b", ImageUrlRules.Default).Value!;

        var (_, resultWidth, resultHeight) = Geometry.GetResultSize(url.Transform, 200, 100);

        Assert.Equal((width, height), (resultWidth, resultHeight));
    }
}
