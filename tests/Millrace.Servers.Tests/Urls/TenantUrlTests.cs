using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Urls;

/// <summary>Follows a tenant of a single server from the startup message to a working image URL.</summary>
public sealed class TenantUrlTests
{
    private const string Target = "/pr:thumb/f:auto/plain/original:///a.jpg";

    [Fact]
    public async Task Sign_ByTenantName_GivesAUrlThatTheEdgeServes()
    {
        using var data = new TemporaryDirectory();
        data.Write("millrace.json", """{"Pictures": {"SignatureSize": 8, "Url": {"PathPrefix": "/i"}}}"""u8.ToArray());
        var adminUrl = $"http://127.0.0.1:{FreePort.Take()}";
        await using var server = MillraceProcess.Serve(data.Path, "--admin-urls", adminUrl, "--kernels", "1");
        using var tenant = await server.ConnectWithKeyAsync();
        await Wait.UntilAsync(() => server.Urls.Contains(adminUrl), "the admin URL is printed");
        var token = await File.ReadAllTextAsync(Path.Combine(data.Path, "operator.secret"), Cancel);
        using var admin = CreateClient(adminUrl, token.Trim());
        await ConfigureAsync(tenant, admin);

        var url = await RunAsync(data, 0, "sign", "/t/first" + Target);
        var onHost = await RunAsync(data, 0, "sign", "https://img.first.example" + Target);
        var explained = await RunAsync(data, 0, "check", onHost);
        await RunAsync(data, 1, "check", url, "--tenant", "nobody");

        Assert.Contains("width=40", explained, StringComparison.Ordinal);
        tenant.DefaultRequestHeaders.Accept.ParseAdd("image/webp");
        await Wait.UntilAsync(
            async () => (await tenant.GetAsync(url, Cancel)).Content.Headers.ContentType?.MediaType == "image/webp",
            "the edge serves the URL");
        await AssertAccountIsPublicAsync(tenant, admin);
    }

    [Fact]
    public async Task Explain_AcceptsAUrlThatIsSignedWithTheServersOwnKey()
    {
        using var data = new TemporaryDirectory();
        data.Write(
            "millrace.json", """{"Pictures": {"SigningPairs": [{"Key": "0a0b", "Salt": "0c0d"}]}}"""u8.ToArray());
        await using var server = MillraceProcess.Serve(data.Path, "--kernels", "1", "--images", data.Path);
        using var tenant = await server.ConnectWithKeyAsync();
        var url = await RunAsync(data, 0, "sign", server.Url + "/w:30/plain/local:///a.jpg");

        Assert.Equal((true, false), (await IsValidAsync(url), await IsValidAsync(url.Replace("w:30", "w:31"))));

        async Task<bool> IsValidAsync(string text)
        {
            using var response = await tenant.PostAsJsonAsync("/v1/account/urls:explain", new { url = text }, Cancel);
            return (bool)(await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["valid"]!;
        }
    }

    [Fact]
    public async Task ServerUrl_OfAnOriginal_IsReportedAsLackingItsTenant()
    {
        using var data = new TemporaryDirectory();
        data.Write(
            "millrace.json", """{"Pictures": {"SigningPairs": [{"Key": "0a0b", "Salt": "0c0d"}]}}"""u8.ToArray());
        await using var server = MillraceProcess.Serve(data.Path, "--kernels", "1");
        using var client = await server.ConnectWithKeyAsync();
        (await client.PostAsync("/v1/account/signing-pairs", null, Cancel)).EnsureSuccessStatusCode();
        const string Unsigned = "/w:30/plain/original:///a.jpg";

        var (code, output, warning) = await MillraceProcess.RunAsync(["url", "sign", Unsigned, "--data", data.Path]);
        var url = Encoding.UTF8.GetString(output).Trim();
        var tenantUrl = await RunAsync(data, 0, "sign", Unsigned, "--tenant", "first");

        Assert.Equal((0, true, true), (code, HasHint(warning), HasHint(await RunAsync(data, 0, "check", url))));
        Assert.Equal((404, true), await GetAsync(url));
        Assert.Equal((403, false), await GetAsync("/unsafe" + Unsigned));
        Assert.Equal((404, false), await GetAsync(tenantUrl));

        static bool HasHint(string text) => text.Contains("--tenant", StringComparison.Ordinal);

        async Task<(int, bool)> GetAsync(string path)
        {
            using var response = await client.GetAsync(path, Cancel);
            return ((int)response.StatusCode, HasHint(await response.Content.ReadAsStringAsync(Cancel)));
        }
    }

    [Fact]
    public async Task Check_AfterTheServerHasCrashed_UsesTheSettings()
    {
        using var data = new TemporaryDirectory();
        data.Write("management.url", "http://127.0.0.1:1"u8.ToArray());
        data.Write("millrace.json", """{"Pictures": {"AllowUnsigned": true}}"""u8.ToArray());

        var explained = await RunAsync(data, 0, "check", "https://img.example/unsafe/w:40/plain/local:///a.jpg");

        Assert.Contains("width=40", explained, StringComparison.Ordinal);
    }

    private static async Task ConfigureAsync(HttpClient tenant, HttpClient admin)
    {
        using var photo = new ByteArrayContent(TestFiles.Photo("exif6-seeding.jpg"));
        (await tenant.PutAsync("/v1/originals/a.jpg", photo, Cancel)).EnsureSuccessStatusCode();
        admin.DefaultRequestHeaders.Add("If-Match", "*");
        await PutAsync("presets", """{"presets": {"thumb": "width=40"}}""");
        await PutAsync("hosts", """{"hosts": ["img.first.example"]}""");
        (await tenant.PostAsync("/v1/account/signing-pairs", null, Cancel)).EnsureSuccessStatusCode();

        async Task PutAsync(string setting, string json) =>
            (await admin.PutAsJsonAsync("/admin/v1/tenants/first/" + setting, JsonNode.Parse(json), Cancel))
            .EnsureSuccessStatusCode();
    }

    private static async Task AssertAccountIsPublicAsync(HttpClient tenant, HttpClient admin)
    {
        var (own, all) = (await ReadPathsAsync(tenant), await ReadPathsAsync(admin));
        Assert.Contains("/v1/account/whoami", own);
        Assert.DoesNotContain(all.Except(own), path => path.StartsWith("/v1/account", StringComparison.Ordinal));
        Assert.DoesNotContain(own, path => path.StartsWith("/admin", StringComparison.Ordinal));
        using var hidden = await admin.GetAsync(new Uri(tenant.BaseAddress!, "/admin/v1/whoami"), Cancel);
        Assert.Equal(HttpStatusCode.NotFound, hidden.StatusCode);
    }

    private static async Task<List<string>> ReadPathsAsync(HttpClient client)
    {
        var document = await client.GetFromJsonAsync<JsonNode>("/openapi/v1.json", Cancel);
        return [.. document!["paths"]!.AsObject().Select(path => path.Key)];
    }

    private static async Task<string> RunAsync(TemporaryDirectory data, int expected, params string[] arguments)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(["url", .. arguments, "--data", data.Path]);
        var text = Encoding.UTF8.GetString(output).Trim();
        Assert.True(code == expected, text + errors);
        return text;
    }

    private static HttpClient CreateClient(string url, string token) => new()
    {
        BaseAddress = new Uri(url),
        DefaultRequestHeaders = { Authorization = new("Bearer", token) },
    };
}
