using CsCheck;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Cloudflare;

namespace Millrace.Urls.Tests.Cloudflare;

public sealed class CloudflareSizeTests
{
    private static readonly CloudflareDialect Dialect = new();
    private static readonly Gen<int> Side = Gen.OneOf(Gen.Int[20, 60], Gen.Int[20, 2_000]);

    // The first six examples are from Cloudflare's documentation.
    [Theory]
    [InlineData("w=500,h=500", 1080, 720, 500, 333)]
    [InlineData("w=2000,h=2000,fit=scale-down", 1080, 720, 1080, 720)]
    [InlineData("w=500,h=500,fit=cover", 1080, 720, 500, 500)]
    [InlineData("w=1296,h=1296,fit=crop", 1080, 720, 1080, 720)]
    [InlineData("w=1920,h=1120,fit=aspect-crop", 612, 613, 612, 357)]
    [InlineData("w=1080,h=1080,fit=pad", 1080, 720, 1080, 1080)]
    [InlineData("w=2160,fit=cover", 1080, 720, 2160, 1440)]
    [InlineData("h=360,fit=scale-up", 1080, 720, 1080, 720)]
    [InlineData("h=1440,fit=(mode=scale-up)", 1080, 720, 2160, 1440)]
    [InlineData("w=300,dpr=1.5", 1080, 720, 450, 300)]
    [InlineData("w=auto", 2400, 1200, 1200, 600)]
    [InlineData("w=(m=auto,bp=(400,800),dt=600)", 2400, 1200, 600, 300)]
    [InlineData("trim=10;20;30;40,dpr=2", 1080, 720, 960, 640)]
    [InlineData("trim.left=1000,trim.width=500,trim.height=9,rotate=90", 1080, 720, 9, 80)]
    public void Size_WithExample_Matches(string options, int width, int height, int toWidth, int toHeight) =>
        Assert.Equal((toWidth, toHeight), Read(options).GetSize(width, height));

    [Fact]
    public void Size_WithAnyFitAndSource_MatchesFormula() => Gen.Select(
        Side, Side, Side, Side, Gen.Int[1, 2], Gen.Int[0, 3], Gen.Int[0, 4],
        DialectTesting.Pick("scale-down", "scale-up", "contain", "cover", "crop", "aspect-crop", "pad", "squeeze"))
        .Sample((width, height, boxWidth, boxHeight, dpr, turns, trim, fit) =>
        {
            var url = Read(
                $"w={boxWidth},h={boxHeight},dpr={dpr},fit={fit},rotate={turns * 90},trim={trim};0;{trim};0");

            var (x, y) = (width, height - (2 * trim * dpr));
            if (turns % 2 == 1) (x, y) = (y, x);
            Assert.Equal(GetExpectedSize(fit, x, y, boxWidth * dpr, boxHeight * dpr), url.GetSize(width, height));
        }, iter: 10_000, seed: DialectTesting.Seed, threads: 1);

    [Fact]
    public void Trim_OfTheWholeImage_LeavesNoCropArea() =>
        Assert.Null(Geometry.GetCropRegion(Read("trim=0;60;0;40").ResolveFor(100, 100), 100, 100));

    private static ImageUrl Read(string options) => Dialect.ReadImage($"/cdn-cgi/image/{options}/a.jpg");

    private static (int, int) GetExpectedSize(string fit, decimal width, decimal height, decimal x, decimal y)
    {
        var inside = Math.Min(x / width, y / height);
        return fit switch
        {
            "scale-down" => Scale(width, height, Math.Min(1, inside)),
            "scale-up" => Scale(width, height, Math.Max(1, inside)),
            "contain" => Scale(width, height, inside),
            "crop" => Scale(Math.Min(x, width), Math.Min(y, height), 1),
            "aspect-crop" => Scale(x, y, Math.Min(1, Math.Min(width / x, height / y))),
            _ => Scale(x, y, 1),
        };
    }

    private static (int, int) Scale(decimal width, decimal height, decimal factor) =>
        ((int)Math.Max(1, (width * factor) + 0.500000001m), (int)Math.Max(1, (height * factor) + 0.500000001m));
}
