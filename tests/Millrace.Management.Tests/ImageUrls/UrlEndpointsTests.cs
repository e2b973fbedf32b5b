using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Millrace.Core.Identity;

namespace Millrace.Management.Tests.ImageUrls;

/// <summary>Tests the endpoints that identify a caller and that sign and explain URLs.</summary>
public sealed class UrlEndpointsTests : IAsyncLifetime
{
    private const string Source = "https://cdn.example.org/a b@2x.jpg";
    private const string Plain = "/plain/https://cdn.example.org/a%20b%402x.jpg";

    private ManagementServer _server = null!;
    private (string Tenant, string Key, string KeyId) _own;

    public async ValueTask InitializeAsync()
    {
        _server = await ManagementServer.StartAsync();
        _own = await _server.CreateTenantAsync("Acme");
        await PutAsync("sources", """{"sources":[{"scheme":"https","host":".example.org"}]}""");
        await PutAsync("presets", """{"presets":{"thumb":"width=77"}}""");
        await PutAsync("hosts", """{"hosts":["img.acme.example"]}""");
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task WhoAmI_ReturnsTheCaller()
    {
        var narrow = await _server.CreateKeyAsync(_own.Tenant, KeyScopes.Convert);

        var key = await _server.SendJsonAsync(HttpMethod.Get, "/v1/account/whoami", narrow.Key);
        var owner = await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/whoami");

        Assert.Equal((_own.Tenant, "Acme", narrow.Id), (key.Field("tenant"), key.Field("name"), key.Field("key")));
        Assert.Equal("""["convert"]""", key.Json!["scopes"]!.ToJsonString());
        Assert.Equal("""["img.acme.example"]""", key.Json["hosts"]!.ToJsonString());
        Assert.Equal("owner", owner.Field("role"));
    }

    [Fact]
    public async Task Sign_UsesTheNewestPairAndTheTenantsPrefixOrHost()
    {
        var request = new { source = Source, transform = "height=30&format=webp", options = "pr:thumb" };
        var early = await PostAsync("sign", request);
        await CreatePairAsync();
        var pair = await CreatePairAsync();

        var signed = await PostAsync("sign", request);
        var onHost = await PostAsync("sign", new { url = "/t/Acme/w:5" + Plain, baseUrl = "https://img.acme.example" });

        Assert.Equal((409, "signing-pair-missing"), (early.Status, early.Problem));
        Assert.Equal($"/t/{_own.Tenant}" + Sign(pair, "/h:30/f:webp/pr:thumb" + Plain), signed.Field("url"));
        Assert.Equal("https://img.acme.example" + Sign(pair, "/w:5" + Plain), onHost.Field("url"));
    }

    [Theory]
    [InlineData("thumb", null, "/pr:thumb")]
    [InlineData(null, "preset=thumb,thumb", "/pr:thumb:thumb")]
    [InlineData("thumb", "height=30", "/w:77/h:30")]
    [InlineData(null, "width=5&preset=thumb", "/w:5")]
    public async Task Sign_WithAPreset_NamesItOrAppliesItsOverrides(string? preset, string? transform, string options)
    {
        var pair = await CreatePairAsync();

        var signed = await PostAsync("sign", new { source = Source, preset, transform });

        Assert.Equal($"/t/{_own.Tenant}" + Sign(pair, options + Plain), signed.Field("url"));
    }

    [Fact]
    public async Task Sign_WhatAnEdgeWouldReject_Returns400()
    {
        await CreatePairAsync();
        object[] requests =
        [
            new { }, new { source = "https://other.example/a.jpg" }, new { source = "local:///a.jpg" },
            new { source = Source, options = "pr:none" }, new { source = Source, options = "w:5/plain" },
            new { source = Source, options = "cb:a?b" }, new { source = Source, transform = "width=many" },
            new { source = Source, transform = "effort=2" }, new { source = Source, baseUrl = "javascript:x" },
            new { source = Source, url = Plain }, new { url = "/t/t-other/w:5" + Plain }, new { url = "" },
            new { source = Source, preset = "none" }, new { url = Plain, preset = "thumb" },
        ];

        foreach (var request in requests)
            Assert.Equal((request, "bad-field"), (request, (await PostAsync("sign", request)).Problem));
    }

    [Fact]
    public async Task Explain_AcceptsOnlyUrlsThatAnEdgeWouldServeForTheTenant()
    {
        var pair = await CreatePairAsync();
        var path = Sign(pair, "/pr:thumb" + Plain);
        var prefix = "https://images.example/t/" + _own.Tenant;

        var explained = await PostAsync("explain", new { url = prefix + path });

        Assert.True(explained.Json!["valid"]!.GetValue<bool>(), explained.Text);
        Assert.Equal(Source, explained.Field("source"));
        Assert.StartsWith("width=77&", explained.Field("transform"), StringComparison.Ordinal);
        Assert.True(await IsValidAsync("https://img.acme.example" + path));
        string[] invalid =
        [
            "https://images.example" + path, "/t/Acme" + path, prefix + path + "x", prefix + "/unsafe/w:5" + Plain,
            prefix + "/w:5" + Plain, prefix + Sign(pair, "/exp:1" + Plain), "", "/", "/t//", "http://", "/info/",
            prefix + Sign(pair, "/plain/https://other.example/a.jpg"),
        ];
        foreach (var url in invalid) Assert.False(await IsValidAsync(url), url);
    }

    [Fact]
    public async Task Explain_AnotherTenantsUrl_RevealsNothingAboutThatTenant()
    {
        var url = $"/t/{_own.Tenant}" + Sign(await CreatePairAsync(), "/pr:thumb" + Plain);
        var other = await _server.CreateTenantAsync("b");

        var valid = await PostAsync("explain", new { url }, other.Key);
        var unknown = await PostAsync(
            "explain", new { url = url.Replace(_own.Tenant, "t-none", StringComparison.Ordinal) }, other.Key);

        Assert.False(valid.Json!["valid"]!.GetValue<bool>());
        Assert.Equal(unknown.Text, valid.Text);
    }

    private static string Sign(ManagementResponse pair, string path)
    {
        byte[] signed = [.. Convert.FromHexString(pair.Field("salt")), .. Encoding.UTF8.GetBytes(path)];
        var hash = HMACSHA256.HashData(Convert.FromHexString(pair.Field("key")), signed);
        return $"/{Base64Url.EncodeToString(hash)}{path}";
    }

    private async Task<bool> IsValidAsync(string url) =>
        (await PostAsync("explain", new { url })).Json!["valid"]!.GetValue<bool>();

    private Task<ManagementResponse> CreatePairAsync() =>
        _server.SendJsonAsync(HttpMethod.Post, "/v1/account/signing-pairs", _own.Key);

    private Task<ManagementResponse> PostAsync(string action, object body, string? key = null) => _server.SendJsonAsync(
        HttpMethod.Post, "/v1/account/urls:" + action, key ?? _own.Key, JsonSerializer.Serialize(body));

    private async Task PutAsync(string setting, string json)
    {
        var path = "/admin/v1/tenants/Acme/" + setting;
        Assert.Equal(200, (await _server.SendJsonAsync(HttpMethod.Put, path, json: json, match: "*")).Status);
    }
}
