using System.Net;
using System.Text.Json.Nodes;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests purges through the management service of <c>millrace serve</c>.</summary>
public sealed class PurgeTests
{
    [Fact]
    public async Task Purge_ByCommandOrByTheTenant_RemovesTheCachedImage()
    {
        using var data = new TemporaryDirectory();
        using var images = new TemporaryDirectory();
        images.Write("shop/photo.jpg", TestFiles.Photo(TestFiles.Photos[0]));
        await using var server = MillraceProcess.Serve(data.Path, "--images", images.Path, "--kernels", "1");
        using var client = await server.ConnectWithKeyAsync();
        var management = (await File.ReadAllTextAsync(data["management.url"], Cancel)).Trim();
        var token = (await File.ReadAllLinesAsync(data["operator.secret"], Cancel))[0];
        (string, string)[] variables = [("MILLRACE_MANAGEMENT", management), ("MILLRACE_TOKEN", token)];
        var tenant = (await client.GetFromJsonAsync<JsonNode>("/v1/account", Cancel))!["id"]!.ToString();
        await AllowImagesAsync(management, token, tenant);
        var url = $"/t/{tenant}/unsafe/w:30/plain/local:///shop/photo.jpg";
        await UntilStatusAsync(client, url, "hit");

        var purged = await RunAsync([tenant, "--source", "local:///shop/photo.jpg"], variables);
        Assert.True(purged.ExitCode == 0, purged.Errors);
        await UntilStatusAsync(client, url, "fwd=miss");
        await UntilStatusAsync(client, url, "hit");
        using var own = await client.PostAsJsonAsync("/v1/account/purges", new JsonObject(), Cancel);
        Assert.Equal(HttpStatusCode.Accepted, own.StatusCode);
        await UntilStatusAsync(client, url, "fwd=miss");

        Assert.Equal(1,
            (await RunAsync(["nobody", "--management", management, "--token-file", data["operator.secret"]])).ExitCode);
        Assert.Equal(1, (await RunAsync(["nobody", "--data", data.Path])).ExitCode);

        // Only the edge knows the server's own tenant, so the exit code shows which service received the request.
        Assert.Equal(0, (await RunAsync(["open", "--data", data.Path], variables)).ExitCode);
        Assert.Equal(2, (await RunAsync([tenant, "--data", data.Path, "--management", management])).ExitCode);
    }

    private static async Task AllowImagesAsync(string management, string token, string tenant)
    {
        using var admin = new HttpClient { BaseAddress = new Uri(management) };
        admin.DefaultRequestHeaders.Authorization = new("Bearer", token);
        foreach (var (name, body) in new[]
        {
            ("originals", """{"originals":["local:///shop/"]}"""), ("pictures", """{"unsigned":true}"""),
        })
        {
            var path = $"/admin/v1/tenants/{tenant}/{name}";
            using var current = await admin.GetAsync(path, Cancel);
            using var request = new HttpRequestMessage(HttpMethod.Put, path);
            request.Content = JsonContent.Create(JsonNode.Parse(body));
            request.Headers.IfMatch.Add(current.Headers.ETag!);
            using var response = await admin.SendAsync(request, Cancel);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Cancel));
        }
    }

    private static Task UntilStatusAsync(HttpClient client, string url, string expected) => Wait.UntilAsync(
        async () =>
        {
            using var response = await client.GetAsync(url, Cancel);
            return response.Headers.TryGetValues("Cache-Status", out var values)
                && values.Single() == "Millrace; " + expected;
        },
        $"the cache status is {expected}");

    private static Task<(int ExitCode, byte[] Output, string Errors)> RunAsync(
        string[] arguments, params (string, string)[] variables) =>
        MillraceProcess.RunAsync(["pictures", "purge", .. arguments], null, variables);
}
