using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Api.Account;

/// <summary>Tests the account endpoints and the presets of a server without API keys.</summary>
public sealed class OpenAccountTests
{
    private static readonly ImageUrlRules Rules = ImageUrlRules.Default with
    {
        PathPrefix = "/img",
        Presets = new Dictionary<string, string> { ["thumb"] = "w:20/f:webp" },
    };

    [Fact]
    public async Task SignAndExplain_WithoutAKey_UseTheServersSettings()
    {
        await using var server = await EdgeServer.StartAsync(services => services.AddSingleton(Rules));

        var me = await server.Client.GetFromJsonAsync<JsonElement>("/v1/account/whoami", Cancel);
        var signed = await (await PostAsync(server, "sign", new { source = "local:///a b", options = "pr:thumb" }))
            .JsonAsync();
        var url = signed.GetProperty("url").GetString();
        var explained = await (await PostAsync(server, "explain", new { url })).JsonAsync();

        Assert.True(me.GetProperty("open").GetBoolean());
        Assert.Equal($"{me.GetProperty("publicUrl")}/img/unsafe/pr:thumb/plain/local:///a%20b", url);
        Assert.False(signed.GetProperty("signed").GetBoolean());
        Assert.True(explained.GetProperty("valid").GetBoolean(), explained.ToString());
        await (await PostAsync(server, "sign", new { source = 1 })).ProblemAsync(400, "bad-parameter");
        await (await PostAsync(server, "sign", new { url = "/w:x/plain/a://b" })).ProblemAsync(400, "bad-parameter");
    }

    [Theory]
    [InlineData("Host", "images.example")]
    [InlineData("X-Forwarded-For", "192.0.2.1")]
    public async Task Sign_WithTheServersPair_IsOnlyForLocalClients(string header, string value)
    {
        var serving = new ImageServingOptions { SigningPairs = [new() { Key = "0a0b", Salt = "0c0d" }] };
        await using var server = await EdgeServer.StartAsync(
            services => services.AddSingleton(Options.Create(serving)));
        var request = new { source = "local:///a" };

        var local = await (await PostAsync(server, "sign", request)).JsonAsync();
        server.Client.DefaultRequestHeaders.Add(header, value);
        var remote = await PostAsync(server, "sign", request);

        Assert.True(local.GetProperty("signed").GetBoolean());
        await remote.ProblemAsync(400, "bad-parameter");
    }

    [Fact]
    public async Task Convert_WithAServerPreset_EqualsTheExplicitParameters()
    {
        await using var server = await EdgeServer.StartAsync(services => services.AddSingleton(Rules));

        var named = await server.ConvertAsync("?preset=thumb&metadata=strip");
        var written = await server.ConvertAsync("?width=20&format=webp");

        Assert.NotNull(named.Headers.ETag);
        Assert.Equal(written.Headers.ETag, named.Headers.ETag);
    }

    private static Task<HttpResponseMessage> PostAsync(EdgeServer server, string action, object body) =>
        server.Client.PostAsJsonAsync("/v1/account/urls:" + action, body, Cancel);
}
