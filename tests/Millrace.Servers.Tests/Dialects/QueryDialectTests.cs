using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ImageMagick;
using Microsoft.AspNetCore.Http;
using Millrace.Urls;
using Millrace.Urls.Imgix;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Requests the URLs that the builders of imgix, Umbraco and web frameworks write.</summary>
public sealed class QueryDialectTests(QueryDialectServer server) : IClassFixture<QueryDialectServer>
{
    private const string Whole = "600x400+0+0";

    // These change neither the size nor the format.
    private static readonly string[] ImgixExtras =
    [
        "q=60", "usm=20", "flip=h", "orient=180", "blur=20", "sharp=10", "px=4", "bri=10", "con=-10", "sat=30",
        "hue=90", "invert=true", "bg=80ff0000", "mark=/mark.png", "mark64=/mark.png", "dl=a b.png",
        "expires=253000000000", "chromasub=444", "lossless=0", "page=1",
    ];

    // Each builder has its own names for the modes that fit or fill the box, and for the size and the format.
    [Theory]
    [InlineData("js-core", "", "clip max", "crop min fill fillmax scale", "w h fm", 80)]
    [InlineData("unpic-imgix", "/ix", "clip max", "crop min fill fillmax scale", "width height format", 40)]
    [InlineData("nuxt-imgix", "/ix", "clip inside", "cover contain fill outside fillMax", "width height format", 40)]
    [InlineData("nuxt-umbraco", "/is", "contain max", "cover pad boxpad stretch", "width height format", 40)]
    public async Task SeededUrls_FromABuilder_GiveTheRequestedImage(
        string builder, string prefix, string fitting, string filling, string names, int count)
    {
        var random = new Random(100);
        var cases = Enumerable.Range(0, count).Select(_ => CreateCase()).ToList();

        var urls = await UrlBuilders.FrameworkAsync(builder, cases.Select(each => (each.Source, each.Parameters)));

        Assert.Equal(count, urls.Length);
        foreach (var (url, expected) in urls.Zip(cases.Select(each => each.Expected)))
            Assert.Equal((url, expected), (url, await DescribeAsync(prefix + url)));

        (string Source, string Parameters, string Expected) CreateCase()
        {
            // The source has a ratio of 3:2, and is larger than every box.
            var (unit, height, fills) = (random.Next(10, 60), 2 * random.Next(10, 60), random.Next(2) == 0);
            var (name, format) = (names.Split(' '), Pick("jpg png webp gif".Split(' ')));
            var fit = Pick((fills ? filling : fitting).Split(' '));
            var parameters = name.Append("fit").Zip<string, object>([3 * unit, height, format, fit]).ToDictionary();
            foreach (var extra in random.GetItems(GetExtras(builder, fit), 2).Select(each => each.Split('=')))
                parameters[extra[0]] = extra[1];
            var size = fills
                ? $"{3 * unit}x{height}"
                : $"{Math.Min(3 * unit, height * 3 / 2)}x{Math.Min(2 * unit, height)}";
            var source = builder == "js-core" ? Pick(["/photo.png", "/é +,(1)%.png"]) : "/photo.png";
            var type = format == "jpg" ? "jpeg" : format;
            return (source, JsonSerializer.Serialize(parameters), $"200 image/{type} {size}");
        }

        string Pick(string[] choices) => choices[random.Next(choices.Length)];
    }

    [Theory]
    [InlineData("nuxt-imgproxy", "/_images", """{"width":640}""", "600x400")]
    [InlineData("nuxt-imgproxy", "/_images", """{"width":300,"height":200,"fit":"cover","quality":80}""", "300x200")]
    [InlineData("nuxt-imgproxy", "/_images", """{"width":300,"height":200,"fit":"contain"}""", "300x200")]
    [InlineData("unpic-cloudflare", "", """{"width":300,"height":200}""", "300x200")]
    public async Task Framework_WithTheSettingsOfTheGuide_GetsItsImage(
        string builder, string prefix, string parameters, string size)
    {
        var urls = await UrlBuilders.FrameworkAsync(builder, [("/photo.png", parameters)]);

        Assert.Equal($"200 image/webp {size}", await DescribeAsync(prefix + urls.Single(), accept: "image/webp"));
    }

    [Fact]
    public async Task ImgixUrls_ShowTheDocumentedPartOfTheImage()
    {
        var cases = new Dictionary<string, ExpectedImage>
        {
            ["rect=right,0.25,200,100&w=100"] = new("200x100+400+100", 100, 50),
            ["w=300&h=100&fit=crop&crop=bottom"] = new("600x200+0+200", 300, 100),
            ["w=100&ar=1:2&fit=crop&crop=focalpoint&fp-x=0.25"] = new("200x400+50+0", 100, 200),
            ["w=100&h=100&fit=crop&crop=focalpoint&fp-x=0.75&fp-y=0.1&fp-z=2"] = new("200x200+350+0", 100, 100),
            ["w=100&h=100&fit=crop&crop=focalpoint&fp-x=0&fp-y=0&fp-z=2&orient=90"] =
                new("200x200+0+200", 100, 100, image => image.Rotate(90)),
            ["h=150&orient=6&flip=h"] = new(Whole, 150, 100, image => image.Transpose()),
            ["h=150&orient=5&flip=v"] = new(Whole, 150, 100, image => image.Rotate(270)),
            ["w=150&h=150&fit=fill&fill=solid&fill-color=00f"] =
                new(Whole, 150, 100, image => image.Extent(new MagickGeometry(0, -25, 150, 150), MagickColors.Blue)),
            ["w=170&pad=10&bg=blue"] =
                new(Whole, 150, 100, image => image.Extent(new MagickGeometry(-10, -10, 170, 120), MagickColors.Blue)),
            ["w=150&mark=mark.png"] = new(Whole, 150, 100, image => DrawMark(image, 105, 75, 40)),
            ["w=75&dpr=2&mark=mark.png&mark-w=10&mark-align=top,center&mark-pad=3"] =
                new(Whole, 150, 100, image => DrawMark(image, 65, 6, 20)),
        };

        foreach (var (query, image) in cases)
        {
            var result = await server.Client.GetByteArrayAsync("/ix/photo.png?" + query, Cancel);
            image.AssertMatches(server.Photo, result, query);
        }

        static void DrawMark(MagickImage image, int x, int y, uint width)
        {
            using var mark = new MagickImage(MagickColors.Red, width, width / 2);
            image.Composite(mark, x, y, CompositeOperator.Over);
        }
    }

    [Theory]
    [InlineData("/photo.png?w=60", "403")]
    [InlineData("/ix/photo.png?w=60&gam=9&cs=srgb", "200 image/png 60x40 ignored-gam, ignored-cs")]
    [InlineData("/ix/photo.png?w=60&lp-blur=9", "400")]
    [InlineData("/ix/photo.png?w=60&expires=1", "404")]
    [InlineData("/ix/missing.png?w=60", "404")]
    [InlineData("/signed/photo.png?width=60", "400")]
    [InlineData("/is/notes.txt", "422")]
    public async Task Response_HasTheStatusAndTheWarningsOfTheDialect(string url, string expected) =>
        Assert.Equal(expected, await DescribeAsync(url));

    [Theory]
    [InlineData("/signed/bare.jpg?v=2")]
    [InlineData("/ix/bare.jpg")]
    public async Task UrlWithoutOptions_ReturnsTheFile(string url)
    {
        // The file has no metadata that would be removed.
        var file = Imgproxy.Origin.CreateImage(MagickFormat.Jpeg);
        server.AddFile("bare.jpg", file);

        Assert.Equal(file, await server.Client.GetByteArrayAsync(url, Cancel));
    }

    [Fact]
    public async Task Hmac_OverAspNetsEncodingOfTheUrl_IsAccepted()
    {
        var path = new PathString("/é +,(1)%.png");
        var query = QueryString.Create(
            new Dictionary<string, string?> { ["width"] = "60", ["rxy"] = "0.5, 0.25", ["bgcolor"] = "#FFF" });
        var hmac = HMACSHA256.HashData(
            System.Convert.FromBase64String(QueryDialectServer.Secret),
            Encoding.UTF8.GetBytes((path + query).ToLowerInvariant()));

        var url = "/signed/%C3%A9%20%2B%2C%281%29%25.png?width=60&rxy=0.5%2C+0.25&bgcolor=%23FFF&hmac=";

        Assert.Equal("200 image/png 60x40", await DescribeAsync(url + System.Convert.ToHexStringLower(hmac)));
    }

    [Fact]
    public void ImgixSpecification_HasNoAliasOrChoiceThatIsSilentlyLost()
    {
        var file = Path.Combine(UrlBuilders.Folder, "node_modules/imgix-url-params/dist/parameters.json");
        var specification = JsonNode.Parse(File.ReadAllText(file))!;
        var unsupported =
            from name in "auto crop fill fit flip fm mark-align orient trim".Split(' ')
            from value in specification["parameters"]![name]!["expects"]![0]!["possible_values"]!.AsArray()
            where GetEffect(name, $"{value}") == "ignored"
            select $"{name}={value}";

        Assert.All(specification["aliases"]!.AsObject(), alias => Assert.All((string[])["2", "1", "red", "top", "min"],
            value => Assert.Equal(GetEffect($"{alias.Value}", value), GetEffect(alias.Key, value))),
            throwIfEmpty: true);
        Assert.Equal(
            "auto=enhance auto=redeye auto=true fill=gen fill=generative fill=gradient fit=clamp fm=jp2 fm=jxr "
            + "trim=colorunlessalpha", string.Join(' ', unsupported));

        static string GetEffect(string name, string value)
        {
            var fit = name.StartsWith("fill", StringComparison.Ordinal) ? "fill" : "crop";
            var result = new ImgixDialect().Parse(
                $"/a?w=90&h=80&fit={fit}&mark=b&trim=color&{Uri.EscapeDataString(name)}={value}",
                new([], 32) { AllowsUnsigned = true }, new() { BaseUrl = "local:///" });
            return result is not ParsedImageUrl { Url: var url } ? "rejected"
                : url.Warnings.Count > 0 ? "ignored"
                : $"{url.Transform} {url.Layout} {url.WatermarkSources![0]}";
        }
    }

    private static string[] GetExtras(string builder, string fit) => (builder, fit) switch
    {
        ("nuxt-umbraco", _) =>
            ["quality=60", "focalPointXY=0.2,0.7", "anchorPosition=TopLeft", "sampler=nearest", "bgcolor=#f80"],
        ("js-core", "crop") =>
            [.. ImgixExtras, "crop=faces,top", "crop=entropy", "crop=focalpoint", "rect=0,0,300,200"],
        ("js-core", _) => [.. ImgixExtras, "rect=center,middle,300,200", "trim=alpha"],
        _ => [.. ImgixExtras.Where(extra => !extra.StartsWith("mark64", StringComparison.Ordinal))],
    };

    private async Task<string> DescribeAsync(string url, string accept = "*/*")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { { "Accept", accept } } };
        using var response = await server.Client.SendAsync(request, Cancel);
        if (!response.IsSuccessStatusCode) return $"{(int)response.StatusCode}";
        var image = new MagickImageInfo(await response.Content.ReadAsByteArrayAsync(Cancel));
        response.Headers.NonValidated.TryGetValues("Millrace-Warning", out var warnings);
        return $"200 {response.Content.Headers.ContentType} {image.Width}x{image.Height} {warnings}".TrimEnd();
    }
}
