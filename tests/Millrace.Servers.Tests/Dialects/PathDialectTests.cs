using System.Text;
using System.Text.Json.Nodes;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Requests thumbor and Cloudflare URLs from a real server.</summary>
public sealed class PathDialectTests(PathDialectServer server) : IClassFixture<PathDialectServer>
{
    private const string Whole = "600x400+0+0";

    [Fact]
    public async Task ThumborLite_BuildsUrlsThatGiveTheExpectedImages()
    {
        Dictionary<string, ExpectedImage> cases = new()
        {
            ["""{"resize": [100, 100]}"""] = new("400x400+100+0", 100, 100),
            ["""{"resize": [300, 300], "halign": ["right"]}"""] = new("400x400+200+0", 300, 300),
            ["""{"resize": [150, 50], "valign": ["top"], "flipHorizontally": []}"""] =
                new("600x200+0+0", 150, 50, image => image.Flop()),
            ["""{"crop": [50, 60, 251, 161]}"""] = new("201x101+50+60", 201, 101),
            ["""{"resize": [100, 100], "filter": ["focal(230x0:250x20)"]}"""] = new("400x400+40+0", 100, 100),
            ["""{"fitIn": [150, 151], "filter": ["fill(red)"]}"""] =
                new(Whole, 150, 100, image => image.Extent(new MagickGeometry(0, -25, 150, 151), MagickColors.Red)),
        };

        await server.AssertImagesAsync(
            await UrlBuilders.ThumborLiteAsync(PathDialectServer.Key, cases.Keys), cases.Values);
    }

    [Fact]
    public async Task Libthumbor_BuildsUrlsThatGiveTheExpectedImages()
    {
        using var red = new MagickImage(MagickColors.Red, 30, 30);
        server.AddFile("red.png", red.ToByteArray(MagickFormat.Png24));
        Dictionary<string, ExpectedImage> cases = new()
        {
            ["""{"height": 75}"""] = new(Whole, 112, 75),
            ["""{"width": 100, "height": 100, "full_fit_in": true}"""] = new(Whole, 150, 100),
            ["""{"width": 100, "height": 150, "adaptive_fit_in": true}"""] = new(Whole, 150, 100),
            ["""{"width": 90, "height": 90, "filters": ["stretch()", "unknown(1)"]}"""] = new(Whole, 90, 90),
            ["""{"width": 150, "trim": true}"""] = new(Whole, 150, 100),
            ["""{"width": 100, "height": 200, "halign": "left", "flip": true, "filters": ["rotate(90)"]}"""] =
                new("200x400+0+0", 100, 200, image => FlopAndRotate(image, -90)),
            ["""{"width": 150, "filters": ["watermark(red.png,-10,20p,0)"]}"""] =
                new(Whole, 150, 100, image => image.Composite(red, 110, 20, CompositeOperator.Over)),
        };

        await server.AssertImagesAsync(
            await UrlBuilders.LibthumborAsync(PathDialectServer.Key, cases.Keys), cases.Values);
    }

    [Fact]
    public async Task Unpic_BuildsUrlsThatGiveTheExpectedImages()
    {
        Dictionary<string, ExpectedImage> cases = new()
        {
            ["""{"width": 100, "height": 100}"""] = new("400x400+100+0", 100, 100),
            ["""{"width": 75, "dpr": 2}"""] = new(Whole, 150, 100),
            ["""{"width": 150, "height": 50, "gravity": "bottom"}"""] = new("600x200+0+200", 150, 50),
            ["""{"width": 1200, "height": 200, "fit": "aspect-crop"}"""] = new("600x100+0+150", 600, 100),
            ["""{"width": 90, "height": 90, "fit": "squeeze"}"""] = new(Whole, 90, 90),
            ["""{"width": 90, "fit": "scale-up", "trim": "10;400;290;20"}"""] = new("180x100+20+10", 180, 100),
            ["""{"width": 100, "flip": "h", "rotate": 90}"""] = new(Whole, 150, 100, image => FlopAndRotate(image, 90)),
            ["""{"width": 150, "brightness": 0.5}"""] =
                new(Whole, 150, 100, image => image.Evaluate(Channels.RGB, EvaluateOperator.Multiply, 0.5)),
            ["""{"width": 150, "height": 150, "fit": "pad", "background": "#0000ff"}"""] =
                new(Whole, 150, 100, image => image.Extent(new MagickGeometry(0, -25, 150, 150), MagickColors.Blue)),
        };

        var urls = await UrlBuilders.FrameworkAsync(
            "unpic-cloudflare", cases.Keys.Select(json => ("/photo.png", json)));

        await server.AssertImagesAsync(urls, cases.Values);
    }

    [Theory]
    [InlineData(MagickFormat.Jpeg)]
    [InlineData(MagickFormat.Png)]
    [InlineData(MagickFormat.WebP)]
    [InlineData(MagickFormat.Tiff)]
    public async Task RotatedSource_IsOrientedAsConfigured(MagickFormat format)
    {
        using var photo = new MagickImage(server.Photo);
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Orientation, (ushort)Orientation.RightTop);
        photo.SetProfile(exif);
        (photo.Orientation, photo.Quality) = (Orientation.RightTop, 100);
        var source = photo.ToByteArray(format);
        server.AddFile($"rotated.{format}", source);
        var url = $"/unsafe/100x0/filters:format(png)/rotated.{format}";

        var (stored, upright) = (await server.GetBytesAsync("/stored" + url), await server.GetBytesAsync(url));

        new ExpectedImage(Whole, 100, 67).AssertMatches(server.Photo, stored, url);
        new ExpectedImage(Whole, 150, 100, image => image.Rotate(90)).AssertMatches(server.Photo, upright, url);
    }

    [Fact]
    public async Task UrlsThatDifferOnlyInTheirLayout_HaveTheirOwnResultsAndETags()
    {
        string[] urls =
        [
            "/unsafe/0x0:20x20/photo.png", "/unsafe/0x0:20x30/photo.png", "/unsafe/meta/20x20/photo.png",
            "/unsafe/meta/20x30/photo.png", "/cdn-cgi/image/trim.width=20/photo.png",
            "/cdn-cgi/image/trim.width=30/photo.png",
        ];
        var (tags, bodies) = (new HashSet<string>(), new HashSet<string>());

        foreach (var url in urls)
        {
            bodies.Add(System.Convert.ToBase64String(await server.GetBytesAsync(url)));
            using var cached = await server.GetAsync(url);
            tags.Add(cached.Headers.ETag!.Tag);
        }

        Assert.Equal((urls.Length, urls.Length), (tags.Count, bodies.Count));
    }

    [Fact]
    public async Task JsonUrls_DescribeTheSourceAndTheResult()
    {
        var meta = JsonNode.Parse(await server.GetBytesAsync("/unsafe/meta/0x75/photo.png"))!["thumbor"]!;
        var info = JsonNode.Parse(await server.GetBytesAsync("/cdn-cgi/image/h=75,f=json/photo.png"))!;

        Assert.Equal((600, 112), ((int)meta["source"]!["width"]!, (int)meta["target"]!["width"]!));
        Assert.Equal((server.Photo.Length, 113), ((int)info["original"]!["file_size"]!, (int)info["width"]!));
    }

    [Theory]
    [InlineData("/unsafe/9x9/photo.png", 86_400)]
    [InlineData("/unsafe/9x9/filters:max_age(60)/photo.png", 60)]
    public async Task Thumbor_SetsTheCacheLifetime(string url, int seconds)
    {
        using var response = await server.GetAsync(url);

        Assert.Equal(TimeSpan.FromSeconds(seconds), response.Headers.CacheControl?.MaxAge);
    }

    [Theory]
    [InlineData("/Ja5GrAnQLr2-OJmvBHGOUWyVOzY=/9x9/photo.png", 400, null)]
    [InlineData("/unsafe/9x9/notes.txt", 400, null)]
    [InlineData("/unsafe/9x9/missing.png", 404, null)]
    [InlineData("/upright/unsafe/9x9/photo.png", 400, null)]
    [InlineData("/upright/unsafe/60x60/filters:proportion(0.5)/photo.png", 400, null)]
    [InlineData("/cdn-cgi/image/width=wide/photo.png", 400, "err=9401")]
    [InlineData("/cdn-cgi/image/width=9/https://127.0.0.1:1/a.png", 403, "err=9401")]
    [InlineData("/cdn-cgi/image/width=9/missing.png", 404, "err=9404")]
    [InlineData("/cdn-cgi/image/width=9/notes.txt", 415, "err=9412")]
    public async Task InvalidRequest_HasTheErrorOfItsDialect(string url, int status, string? code)
    {
        using var response = await server.GetAsync(url);

        var header = response.Headers.TryGetValues("Cf-Resized", out var values) ? values.Single() : null;
        Assert.Equal((status, code), ((int)response.StatusCode, header));
    }

    [Fact]
    public async Task Serve_WithThumborDialect_ServesTheImageDirectoryAtTheRoot()
    {
        using var images = new TemporaryDirectory();
        images.Write("photo.jpg", server.Photo);
        await using var service = await Service.StartAsync(["--dialect", "thumbor", "--images", images.Path]);
        const string Url = "/unsafe/300x200/photo.jpg";

        var result = await service.Client.GetByteArrayAsync(Url, TestContext.Current.CancellationToken);

        new ExpectedImage(Whole, 300, 200).AssertMatches(server.Photo, result, Url);
    }

    [Theory]
    [InlineData("thumbor", "/unsafe/300x200/filters:noise(40)/photo.jpg", "noise(40)")]
    [InlineData("thumbor", "/unsafe/meta/filters:noise(40)/photo.jpg", "noise(40)")]
    [InlineData("cloudflare", "/cdn-cgi/image/width=300,gamma=2/photo.jpg", "gamma=2")]
    public async Task UrlCheck_NamesTheIgnoredOptions(string dialect, string url, string option)
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(["url", "check", "--dialect", dialect, url]);

        Assert.True(exitCode == 0, errors);
        Assert.Contains(
            Encoding.UTF8.GetString(output).Split('\n'),
            line => line.TrimStart().StartsWith(option, StringComparison.Ordinal));
    }

    private static void FlopAndRotate(MagickImage image, int degrees)
    {
        image.Flop();
        image.Rotate(degrees);
    }
}
