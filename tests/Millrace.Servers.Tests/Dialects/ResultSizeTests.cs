using ImageMagick;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Measures the results of generated URLs on mounts that allow the sizes 100 and 60x60.</summary>
public sealed class ResultSizeTests(PathDialectServer server) : IClassFixture<PathDialectServer>
{
    // Twice the allowed width, and one pixel for rounding.
    private const int SideMax = 201;

    // One alternative is selected from each part.
    [Theory]
    [InlineData("/sized/cdn-cgi/image/ w=100|w=60,h=60 |,fit=contain|,fit=cover|,fit=pad "
        + "|,trim.width=9|,trim.height=9|,trim=0;290;0;290|,trim=border |,rotate=90 / FILE")]
    [InlineData("/sized/unsafe/ w:100|s:60:60 |/el:1 |/rt:force|/rt:fill |/c:9:0|/c:0:9|/t:9 |/rot:90|/ex:1|/pgs:9 "
        + "/plain/local:/// FILE")]
    [InlineData("/upright/unsafe/ |trim/|0x0:9x400/|0x0:600x9/ |fit-in/|full-fit-in/|adaptive-fit-in/ 100x0/|60x60/ "
        + "|filters:upscale()/|filters:rotate(90)/ FILE")]
    [InlineData("/is/ FILE ? |cc=0,0,0.98,0&|cc=0,0.9,0,0& width=100|width=60&height=60 "
        + "|&rmode=max|&rmode=min|&rmode=pad|&rmode=boxpad|&rmode=stretch |&rxy=0,1")]
    [InlineData("/ix/ FILE ? w=100|w=60&h=60|w=30&h=30&dpr=2 |&fit=crop|&fit=crop&min-h=900|&fit=fillmax|&fit=facearea "
        + "||&rect=0,0,9,400|&rect=0,0,600,9|&trim=auto|&pad=90 |&orient=90|&crop=focalpoint&fp-z=9")]
    public async Task Options_InAnyCombination_KeepBothSidesWithinBounds(string grammar)
    {
        AddSources();
        var parts = grammar.Replace("FILE", "photo.png|stripe.png|pages.tiff", StringComparison.Ordinal).Split(' ')
            .Select(part => part.Split('|')).ToList();
        var (random, sides) = (new Random(46), new Dictionary<string, uint>());

        for (var i = 0; i < 80; i++)
        {
            var url = string.Concat(parts.Select(choices => choices[random.Next(choices.Length)]));
            using var response = await server.GetAsync(url);
            if ((int)response.StatusCode is 400 or 404) continue;
            var info = new MagickImageInfo(
                await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
            sides[url] = Math.Max(info.Width, info.Height);
        }

        Assert.All(sides, result => Assert.InRange((int)result.Value, 1, SideMax));
        Assert.InRange(sides.Count, 30, 80);
    }

    private void AddSources()
    {
        using var stripe = new MagickImage(MagickColors.Red, 10, 380);
        stripe.Extent(600, 400, Gravity.Center, MagickColors.White);
        server.AddFile("stripe.png", stripe.ToByteArray(MagickFormat.Png24));
        using var pages = new MagickImageCollection(Enumerable.Range(0, 9).Select(_ => stripe.Clone()));
        server.AddFile("pages.tiff", pages.ToByteArray(MagickFormat.Tiff));
    }
}
