using System.Buffers.Text;
using System.Text;
using ImageMagick;
using Millrace.Servers.Tests.Imgproxy;
using static Millrace.Servers.Tests.Urls.SiteServer;

namespace Millrace.Servers.Tests.Urls;

/// <summary>Tests which settings open what to URLs without a signature, and what a signature covers.</summary>
public sealed class UnsignedUrlTests
{
    private const string Published = "/cdn-cgi/image/width=30/a.png";
    private const string Private = $"/unsafe/w:30/plain/{Original}";

    private static readonly byte[] Png = Origin.CreateImage(MagickFormat.Png);

    [Fact]
    public async Task DirectoryOfOriginals_IsPublishedByItsMount_AndOpensNoOtherOriginal()
    {
        await using var server = await StartAsync("""
            "Site": "first", "AllowUnsigned": true, "Dialects": [
              { "Name": "imgproxy" }, { "Name": "cloudflare", "BaseUrl": "original:///public/", "Sizes": ["30"] }
            ]
            """);
        await server.PutOriginalAsync("public/a.png", Png);
        var beforeSwitch = await server.GetAsync(Published);

        await server.AdminAsync(HttpMethod.Put, "/first/pictures", new { unsigned = true });
        await server.UntilAsync($"{server.Prefix}/unsafe/w:30/plain/{LocalFile}", 404);

        Assert.Equal(404, (await server.GetAsync(server.Prefix + Private)).Status);
        Assert.Equal(404, (await server.GetAsync(Private)).Status);
        Assert.Equal((30, 30), (beforeSwitch.Width, (await server.GetAsync(Published)).Width));
        Assert.Equal(30, (await server.GetAsync(server.Prefix + Sign(TenantPair, "w:30", Original))).Width);
    }

    // This is also the state after the last public mount has been removed from the settings.
    [Theory]
    [InlineData(""" "Site": "first", "AllowUnsigned": true """)]
    [InlineData(""" "Site": "first", "TrustedSignatures": ["unsafe"] """)]
    public async Task Switches_WithoutAMountThatNamesOriginals_OpenNone(string settings)
    {
        await using var server = await StartAsync(settings);
        string[] originals = ["local:///public/"];
        server.Images.Write("public/a.png", Png);
        await server.AdminAsync(HttpMethod.Put, "/first/originals", new { originals });

        await server.AdminAsync(HttpMethod.Put, "/first/pictures", new { unsigned = true });
        await server.UntilAsync($"{server.Prefix}/unsafe/w:30/plain/local:///public/a.png", 200);

        Assert.Equal(404, (await server.GetAsync(server.Prefix + Private)).Status);
        Assert.Equal(404, (await server.GetAsync(Private)).Status);
    }

    [Fact]
    public async Task TenantsMount_ServesOriginalsOnlyIfItNamesThem()
    {
        await using var server = await StartAsync("");
        string[] originals = ["local:///other/"], sizes = ["30"];
        object[] dialects =
        [
            new { name = "imgproxy", allowUnsigned = true, sizes },
            new { name = "cloudflare", baseUrl = "original:///", sizes },
        ];

        await server.AdminAsync(HttpMethod.Put, "/first/originals", new { originals });
        await server.AdminAsync(HttpMethod.Put, "/first/dialects", new { dialects });
        await server.UntilAsync(server.Prefix + Published, 200);

        Assert.Equal(404, (await server.GetAsync(server.Prefix + Private)).Status);
    }

    [Theory]
    [InlineData("thumbor", "/unsafe/30x0/a.png")]
    [InlineData("imagesharp", "/a.png?width=30")]
    [InlineData("imgix", "/a.png?w=30")]
    public async Task DialectOfADirectory_RequiresSignatures(string dialect, string url)
    {
        await using var server = await StartAsync(
            $$""" "Site": "first", "Dialect": "{{dialect}}" """, hasSettingsPair: false);

        var signed = await server.PostAsync("/v1/account/urls:sign", new { url });

        Assert.Equal(30, (await server.GetAsync((string)signed.Json["path"]!)).Width);
        Assert.InRange((await server.GetAsync(url)).Status, 400, 403);
    }

    [Fact]
    public async Task BaseUrlOfTheSettings_ConfinesUnsignedUrls()
    {
        await using var server = await StartAsync(""" "AllowUnsigned": true, "Url:BaseUrl": "local:///public/" """);
        server.Images.Write("public/b.png", Png);
        var fallback = $"fiu:{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(LocalFile))}";

        Assert.Equal(30, (await server.GetAsync("/unsafe/w:30/plain/b.png")).Width);
        Assert.Equal(404, (await server.GetAsync($"/unsafe/{fallback}/plain/missing.png")).Status);
        Assert.Equal(404, (await server.GetAsync("/unsafe/w:30/plain/..%2Fa.png")).Status);
        Assert.Equal(60, (await server.GetAsync(Sign(SettingsPair, fallback, "missing.png"))).Width);
    }

    [Fact]
    public async Task Mount_KeepsWhatItsSettingsName()
    {
        await using var server = await StartAsync("""
            "Dialects": [
              { "Name": "imgproxy", "AllowUnsigned": true, "BaseUrl": "local:///", "Options": ["raw", "wm"],
                "IgnoreOptions": ["watermark"] },
              { "Name": "imagesharp", "PathPrefix": "/closed", "Key": "a2V5" },
              { "Name": "imagesharp", "PathPrefix": "/open", "Key": "a2V5", "AllowUnsignedFiles": true },
              { "Name": "imgix", "PathPrefix": "/ix", "AllowUnsigned": true, "IgnoreOptions": ["txt"] }
            ]
            """);
        server.Images.Write("notes.txt", [.. "Notes"u8]);
        (string Url, int Status)[] cases =
        [
            ("/unsafe/raw:1/plain/notes.txt", 200), ("/unsafe/wm:1/plain/a.png", 200), ("/closed/a.png", 400),
            ("/open/a.png", 200), ("/open/a.png?width=30", 400), ("/ix/a.png?t=1", 200), ("/ix/a.png?blend=000", 400),
        ];

        foreach (var (url, status) in cases) Assert.Equal((url, status), (url, (await server.GetAsync(url)).Status));
    }

    [Fact]
    public async Task Signature_CoversEitherAnImageOrItsDescription()
    {
        await using var server = await StartAsync("");
        string[] images = ["cb:1", "f:webp", "s:30", "s:0:0", "pg:0", "s:1/w:30", "a:20"];
        string[] descriptions = ["size:1", "s:0", "a:1", "exif:1", "blurhash:4:3/cb:1"];

        foreach (var options in images.Concat(descriptions))
        {
            var url = Sign(SettingsPair, options, LocalFile);
            var (image, info) = (await server.GetAsync(url), await server.GetAsync("/info" + url));

            Assert.Equal(
                (options, images.Contains(options), descriptions.Contains(options)),
                (options, image.Status == 200, info.Status == 200));
        }
    }
}
