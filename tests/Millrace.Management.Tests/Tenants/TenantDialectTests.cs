namespace Millrace.Management.Tests.Tenants;

public sealed class TenantDialectTests : IAsyncLifetime
{
    private const string Sources = """{"sources":[{"scheme":"https","host":"example.org"}]}""";
    private const string NextJs = """{"dialects":[{"name":"nextjs","baseUrl":"https://example.org","ttlSeconds":9}]}""";

    private ManagementServer _server = null!;
    private string _key = "";

    public async ValueTask InitializeAsync()
    {
        _server = await ManagementServer.StartAsync();
        _key = (await _server.CreateTenantAsync("a")).Key;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Put_DialectWithoutSignatures_RequiresSourcesButDoesNotPreventRevokingThem()
    {
        int[] statuses =
        [
            await PutAsync("dialects", NextJs), await PutAsync("sources", Sources), await PutAsync("dialects", NextJs),
            await PutAsync("sources", """{"sources":[]}"""),
        ];
        var stored = (await _server.SendJsonAsync(HttpMethod.Get, "/v1/account/dialects", _key)).Json!["dialects"]![0]!;

        Assert.Equal([400, 200, 200, 200], statuses);
        Assert.Equal(("nextjs", 9), (stored["name"]!.GetValue<string>(), stored["ttlSeconds"]!.GetValue<int>()));
    }

    [Fact]
    public async Task Put_WithoutThePublishedDirectory_OpensNoOriginal()
    {
        (var tenant, _key, _) = await _server.CreateTenantAsync("b");
        await PutAsync("dialects", """{"dialects":[{"name":"nextjs","baseUrl":"original:///public/"}]}""");
        Assert.Equal(200, await PutAsync("pictures", """{"unsigned":true}"""));

        Assert.False(await IsOpenWithAsync(""));
        Assert.True(await IsOpenWithAsync("""{"name":"imgproxy","sources":["original:///"]}"""));

        async Task<bool> IsOpenWithAsync(string dialect)
        {
            Assert.Equal(200, await PutAsync("dialects", $$"""{"dialects":[{{dialect}}]}"""));
            var explained = await _server.SendJsonAsync(
                HttpMethod.Post, "/v1/account/urls:explain", _key,
                $$"""{"url":"/t/{{tenant}}/unsafe/w:30/plain/original:///a.png"}""");
            return explained.Json!["valid"]!.GetValue<bool>();
        }
    }

    [Fact]
    public async Task Put_UnsignedUrlsForADialect_RequiresSizes()
    {
        await PutAsync("sources", Sources);

        int[] statuses =
        [
            await PutAsync("dialects", """{"dialects":[{"name":"imgproxy","allowUnsigned":true}]}"""),
            await PutAsync("dialects", """{"dialects":[{"name":"imgproxy"}]}"""),
            await PutAsync("pictures", """{"unsigned":true}"""),
            await PutAsync("dialects", """{"dialects":[{"name":"imgproxy","sizes":["640"]}]}"""),
            await PutAsync("pictures", """{"unsigned":true}"""),
        ];

        Assert.Equal([400, 200, 400, 200, 200], statuses);
    }

    [Fact]
    public async Task Put_UnsignedImageSharpUrls_AcceptsAMaximumForBothSidesInsteadOfSizes()
    {
        await PutAsync("sources", Sources);

        int[] statuses =
        [
            await PutAsync("dialects", """{"dialects":[{"name":"imgix","maxWidth":9}]}"""),
            await PutAsync("dialects", """{"dialects":[{"name":"imagesharp","maxHeight":-1}]}"""),
            await PutAsync("dialects", """{"dialects":[{"name":"imagesharp","allowUnsigned":true,"maxWidth":9}]}"""),
            await PutAsync(
                "dialects", """{"dialects":[{"name":"imagesharp","allowUnsigned":true,"maxWidth":9,"maxHeight":8}]}"""),
        ];

        Assert.Equal([400, 400, 400, 200], statuses);
        var stored = (await _server.SendJsonAsync(HttpMethod.Get, "/v1/account/dialects", _key)).Json!["dialects"]![0]!;
        Assert.Equal((9, 8), (stored["maxWidth"]!.GetValue<int>(), stored["maxHeight"]!.GetValue<int>()));
    }

    [Theory]
    [InlineData("/public/a.jpg", true)]
    [InlineData("/private/a.jpg", false)]
    public async Task Put_DialectWithSources_AppliesThemToExplainedUrls(string source, bool isValid)
    {
        (var tenant, _key, _) = await _server.CreateTenantAsync("b");
        await PutAsync("sources", Sources);
        var status = await PutAsync(
            "dialects", """{"dialects":[{"name":"nextjs","sources":["https://example.org/public/"]}]}""");

        var explained = await _server.SendJsonAsync(
            HttpMethod.Post, "/v1/account/urls:explain", _key,
            $$"""{"url":"/t/{{tenant}}/_next/image?w=64&q=75&url=https://example.org{{source}}"}""");

        Assert.Equal((200, isValid), (status, explained.Json!["valid"]!.GetValue<bool>()));
    }

    [Fact]
    public async Task Put_InvalidDialects_Returns400()
    {
        string[] lists =
        [
            "[null]", """[{"name":"unknown"}]""", """[{"name":"imgproxy","sizes":[null]}]""",
            """[{"name":"imgproxy","autoFormats":[null]}]""", """[{"name":"imgproxy"},{"name":"imgproxy"}]""",
            """[{"name":"imgproxy","sources":[null]}]""",
            $$"""[{"name":"imgproxy","sources":["https://example.org/{{new string('a', 500)}}"]}]""",
        ];

        foreach (var list in lists) Assert.Equal(400, await PutAsync("dialects", $$"""{"dialects":{{list}}}"""));
    }

    private async Task<int> PutAsync(string setting, string json)
    {
        var path = "/v1/account/" + setting;
        var tag = (await _server.SendJsonAsync(HttpMethod.Get, path, _key)).Tag;
        return (await _server.SendJsonAsync(HttpMethod.Put, path, _key, json, tag)).Status;
    }
}
