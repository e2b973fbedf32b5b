using System.Buffers.Text;
using System.Text;
using Millrace.Servers.Tests.Imgproxy;
using Millrace.Testing;
using static Millrace.Servers.Tests.Urls.SiteServer;

namespace Millrace.Servers.Tests.Urls;

/// <summary>Tests <c>Pictures:Site</c>, which makes the server's own URLs belong to one tenant.</summary>
public sealed class SiteTests
{
    private const string Site = """ "Site": "first", """;
    private const string SignPath = "/v1/account/urls:sign";

    // Every way in which a URL can be accepted without the signature of a pair.
    private const string UnsignedDialects = """
        "AllowUnsigned": true, "TrustedSignatures": ["trusted"], "Dialects": [
          { "Name": "imgproxy", "Sources": ["local:///", "NAMED"] },
          { "Name": "nextjs", "BaseUrl": "NAMED", "Sizes": ["30"] },
          { "Name": "cloudflare", "BaseUrl": "NAMED", "Sizes": ["30"] },
          { "Name": "thumbor", "PathPrefix": "/th", "BaseUrl": "NAMED", "AllowUnsigned": true },
          { "Name": "imgix", "PathPrefix": "/ix", "BaseUrl": "NAMED", "AllowUnsigned": true },
          { "Name": "imagesharp", "PathPrefix": "/is", "BaseUrl": "NAMED", "Key": "a2V5",
            "AllowUnsignedFiles": true }
        ]
        """;

    private static readonly string EncodedOriginal = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(Original));

    private static readonly string[] UnsignedUrls =
    [
        $"/unsafe/w:30/plain/{Original}", $"/trusted/w:30/plain/{Original}", $"/info/unsafe/plain/{Original}",
        $"/unsafe/raw:1/{EncodedOriginal}", $"/unsafe/wm:1/wmu:{EncodedOriginal}/plain/{LocalFile}",
        $"/unsafe/fiu:{EncodedOriginal}/plain/local:///missing.png", "/_next/image?url=%2Fa.png&w=30&q=75",
        "/cdn-cgi/image/width=30/a.png", "/th/unsafe/30x0/a.png", "/ix/a.png?w=30", "/is/a.png",
    ];

    [Fact]
    public async Task WithoutSite_ServerUrlsReachNoOriginalAndRecordNoUsageForTheTenant()
    {
        await using var server = await StartAsync(""" "AllowUnsigned": true """);

        (await server.GetAsync($"/unsafe/w:30/plain/{Original}")).AssertError(404, "Pictures:Site");
        (await server.GetAsync(Sign(SettingsPair, "w:30", Original))).AssertError(404, "Pictures:Site");
        Assert.Equal(30, (await server.GetAsync(Sign(SettingsPair, "w:30", LocalFile))).Width);
        Assert.Equal(31, (await server.GetAsync(server.Prefix + Sign(TenantPair, "w:31", Original))).Width);

        Assert.Equal(1, await CountConversionsAsync(server));
        var signed = await server.PostAsync(SignPath, new { source = Original });
        Assert.StartsWith(server.Prefix, (string)signed.Json["path"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithoutSite_ErrorsNameWhatWouldWork()
    {
        await using var server = await StartAsync("");
        var prefix = server.Prefix;

        (await server.GetAsync(Sign(TenantPair, "w:30", Original))).AssertError(403, "Pictures:Site");
        (await server.GetAsync(Sign(SettingsPair, "pr:tenant", LocalFile))).AssertError(404, "Pictures:Site");
        (await server.GetAsync(prefix + Sign(SettingsPair, "w:30", Original))).AssertError(403, "signing-pairs");
        (await server.GetAsync(prefix + Sign(TenantPair, "pr:settings", Original))).AssertError(404, "presets put");
        (await server.GetAsync(prefix + Sign(TenantPair, "w:30", LocalFile))).AssertError(404, "directories add");
        (await server.PostAsync(SignPath, new { source = LocalFile })).AssertError(400, "directories add");
        (await server.UploadAsync("preset=settings")).AssertError(400, "presets put");
        (await server.PostAsync("/v1/jobs", new { source = Original, transform = "preset=settings" }))
            .AssertError(400, "presets put");
        var (code, text) = await server.RunUrlCommandAsync("check", Sign(TenantPair, "w:30", LocalFile));
        Assert.Equal((1, true), (code, text.Contains("Pictures:Site", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Site_CombinesTheTenantWithTheSettings_AndIsMetered()
    {
        await using var server = await StartAsync(Site);
        string[] urls =
        [
            Sign(TenantPair, "pr:settings", Original), Sign(SettingsPair, "pr:tenant", Original),
            Sign(TenantPair, "pr:tenant/w:21", LocalFile), server.Prefix + Sign(TenantPair, "w:30", Original),
        ];

        var replies = await Task.WhenAll(urls.Select(server.GetAsync));

        Assert.Equal([10, 20, 21, 30], replies.Select(reply => reply.Width));
        Assert.Equal(urls.Length, await CountConversionsAsync(server));
        Assert.Equal(10, (await server.UploadAsync("preset=settings")).Width);
        Assert.Equal(20, (await server.UploadAsync("preset=tenant")).Width);
        await server.AdminAsync(HttpMethod.Post, "/first:suspend");
        await server.UntilAsync(urls[0], 403);
    }

    [Fact]
    public async Task SavedPreset_WithTheNameOfOneInTheSettings_IsRejectedOnlyForTheSite()
    {
        await using var server = await StartAsync(Site);
        await server.AdminAsync(HttpMethod.Post, "", new { name = "other", plan = "standard" });
        var body = new { presets = new { blurred = "quality=60" } };

        var forSite = await server.SendToAdminAsync(HttpMethod.Put, "/first/presets", body);

        forSite.AssertError(400, "Pictures:Url:Presets");
        Assert.Equal(200, (await server.SendToAdminAsync(HttpMethod.Put, "/other/presets", body)).Status);
    }

    [Fact]
    public async Task Site_GetsUrlsWithoutPrefix_AndOtherTenantsGainNothing()
    {
        await using var server = await StartAsync(Site);

        var built = await server.PostAsync(SignPath, new { source = Original, options = "pr:settings" });
        var (_, url) = await server.RunUrlCommandAsync("sign", $"/pr:tenant/plain/{LocalFile}");

        Assert.Equal(Sign(TenantPair, "pr:settings", Original), (string)built.Json["path"]!);
        Assert.Equal(Sign(TenantPair, "pr:tenant", LocalFile), new Uri(url).AbsolutePath);
        Assert.Equal(0, (await server.RunUrlCommandAsync("check", url)).Code);

        await server.AdminAsync(HttpMethod.Post, "", new { name = "other", plan = "standard" });
        await server.AdminAsync(HttpMethod.Post, "/other/signing-pairs");
        await server.SignInAsync("other");
        var path = (string)(await server.PostAsync(SignPath, new { source = Original })).Json["path"]!;
        await Wait.UntilAsync(
            async () => (await server.GetAsync(path)).Text.Contains("source-not-found", StringComparison.Ordinal),
            "the other tenant's pair is accepted under its prefix");
        Assert.Equal(403, (await server.GetAsync("/" + path.Split('/', 4)[3])).Status);
        Assert.Equal(400, (await server.UploadAsync("preset=settings")).Status);
    }

    [Fact]
    public async Task Sign_WhenTheSettingsServeNoSuchUrl_BuildsItWithThePrefix()
    {
        await using var server = await StartAsync(
            Site + """
            "Dialects": [{ "Name": "nextjs", "BaseUrl": "original:///", "Sources": ["original:///public/"] }]
            """);

        var built = await server.PostAsync(SignPath, new { source = Original, options = "w:30" });
        var unsigned = await server.PostAsync(SignPath, new { url = "/_next/image?url=%2Fa.png&w=640&q=75" });

        Assert.Equal(server.Prefix + Sign(TenantPair, "w:30", Original), (string)built.Json["path"]!);
        unsigned.AssertError(400, "allowed sources");
    }

    [Theory]
    [InlineData("original:///", true)]
    [InlineData("original:///public/", false)]
    public async Task UnsignedUrls_ReachOriginalsOnlyIfTheirMountNamesThem(string named, bool isServed)
    {
        await using var server = await StartAsync(
            Site + UnsignedDialects.Replace("NAMED", named, StringComparison.Ordinal));

        foreach (var url in UnsignedUrls)
            Assert.Equal((url, isServed), (url, (await server.GetAsync(url)).Status == 200));

        var explained = await server.PostAsync("/v1/account/urls:explain", new { url = UnsignedUrls[0] });
        Assert.Equal(isServed, (bool)explained.Json["valid"]!);
        Assert.Equal(30, (await server.GetAsync($"/unsafe/w:30/plain/{LocalFile}")).Width);
    }

    [Fact]
    public async Task Tenant_GainsNoSourcesForJobsCopiesOrUnsignedUrls()
    {
        await using var origin = await Origin.StartAsync();
        await using var server = await StartAsync(Site);
        await server.AdminAsync(HttpMethod.Put, "/first/pictures", new { unsigned = true });
        await Wait.UntilAsync(async () =>
            (await server.GetAsync($"{server.Prefix}/unsafe/w:30/plain/{Original}")).Status == 404);

        foreach (var (source, status) in new[] { (LocalFile, 400), (origin.Address + "/a.png", 403) })
        {
            (await server.PostAsync("/v1/jobs", new { source, transform = "width=30" })).AssertError(status, " add'");
            (await server.PostAsync("/v1/originals:copy", new { source, path = "b.png" })).AssertError(status, " add'");
            (await server.GetAsync($"/v1/sources:convert?source={source}")).AssertError(status, " add'");
            (await server.GetAsync($"/unsafe/w:30/plain/{source}")).AssertError(403, "Pictures:AllowUnsigned");
            Assert.Equal(404, (await server.GetAsync($"{server.Prefix}/unsafe/w:30/plain/{source}")).Status);
            Assert.Empty(origin.Requests);
            Assert.Equal(30, (await server.GetAsync(Sign(TenantPair, "w:30", source))).Width);
        }
    }

    [Theory]
    [InlineData("""{ "Pictures": { "Site": "shop" } }""", "tenants list")]
    [InlineData("""{ "Pictures": { "Site": "first", "Tenant": "shop" } }""", "Pictures:Tenant")]
    public async Task Serve_WithUnknownOrConflictingSite_DoesNotStart(string settings, string remedy)
    {
        using var data = new TemporaryDirectory();
        data.Write("millrace.json", Encoding.UTF8.GetBytes(settings));

        var (code, output, errors) = await MillraceProcess.RunAsync(
            ["serve", "--urls", "http://127.0.0.1:0", "--data", data.Path, "--kernels", "1"]);

        Assert.Equal(2, code);
        Assert.Contains(remedy, errors, StringComparison.Ordinal);
        Assert.DoesNotContain(nameof(OperationCanceledException), output + errors, StringComparison.Ordinal);
    }

    // Waits until the report covers all requests so far.
    private static async Task<int> CountConversionsAsync(SiteServer server)
    {
        var (now, count) = (TimeProvider.System.GetUtcNow(), 0);
        await Wait.UntilAsync(
            async () =>
            {
                var report = await server.AdminAsync(HttpMethod.Get, "/first/usage-report");
                count = (int)report["total"]!["results"]!;
                return (DateTimeOffset?)report["regions"]![0]!["completeUntil"] > now;
            },
            "the usage is complete");
        return count;
    }
}
