using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>Tests that the real tus-js-client finishes its uploads through the sample proxies.</summary>
public sealed class TusClientTests : IAsyncDisposable
{
    private const int Sigterm = 15;
    private const string PhotoName = "p16-fossa.jpg";

    private static readonly byte[] Photo = TestFiles.Photo(PhotoName);

    private readonly List<ProxyProcess> _proxies = [];
    private readonly List<Target> _targets = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies) await proxy.DisposeAsync();
    }

    // The short timeout only makes the requests fall behind sooner.
    [Fact]
    public async Task Uploads_BelowTheMinimumRate_AreAllStored()
    {
        await using var service = await Service.StartAsync("""{ "Edge": { "Convert": { "BodyTimeout": "3s" } } }""");
        await AddTargetsAsync(service.Client, ProxySample.PackagedCaddy, count: 15);
        await AddTargetsAsync(service.Client, ProxySample.CachingNginx, count: 1);

        await using var uploader = StartUploader(new { }, bytesPerSecond: 8_000);

        await AssertStoredAsync(service.Client, uploader);
        Assert.Contains("PATCH 423", uploader.OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Upload_WhenTheServerRestartsBehindAnyProxy_Continues()
    {
        using var data = new TemporaryDirectory();
        string[] serve = ["serve", "--urls", $"http://127.0.0.1:{FreePort.Take()}", "--data", data.Path, "--open"];
        await using var first = MillraceProcess.Start(serve);
        using var before = await first.ConnectAsync();
        foreach (var sample in Enum.GetValues<ProxySample>()) await AddTargetsAsync(before, sample, count: 1);

        // A busy machine can take longer to start the server than the default delays allow.
        var options = new { chunkSize = 30_000, retryDelays = Enumerable.Repeat(500, 240) };
        await using var uploader = StartUploader(options, stallAt: 45_000);
        await WaitForAllAsync(uploader, "PATCH 204");
        first.Signal(Sigterm);
        await first.WaitForExitAsync();
        await uploader.CloseInputAsync();
        await WaitForAllAsync(uploader, "HEAD");
        await using var second = MillraceProcess.Start(serve);
        using var after = await second.ConnectAsync();

        await AssertStoredAsync(after, uploader);
    }

    [Fact]
    public async Task Upload_AboveTheTenantsRate_IsStored()
    {
        await using var service = await Service.StartWithKeysAsync("{}");
        await RunAsync(service, "tenants change first --override requestsPerSecond=2 --override burst=2");
        var key = JsonNode.Parse(await RunAsync(service, "keys create first --name web --scopes jobs --json"))!["key"];
        service.Client.DefaultRequestHeaders.Authorization = new("Bearer", (string?)key);
        await Wait.UntilAsync(() => HasPolicyAsync(service.Client, "q=2;"), "the edge applies the new limit");
        await AddTargetsAsync(service.Client, ProxySample.CachingNginx, count: 1);

        await using var uploader = StartUploader(new { chunkSize = 20_000 });

        await AssertStoredAsync(service.Client, uploader);
    }

    private static async Task<bool> HasPolicyAsync(HttpClient client, string part)
    {
        using var response = await client.GetAsync("/v1/jobs", Cancel);
        return response.Headers.TryGetValues("RateLimit-Policy", out var values)
            && values.Single().Contains(part, StringComparison.Ordinal);
    }

    private static async Task<string> RunAsync(Service service, string command)
    {
        var start = new ProcessStartInfo(TestFiles.Executable, [.. command.Split(' '), "--data", service.Data.Path]);
        return (await ChildProcess.RunAsync(start)).EnsureSuccess(command);
    }

    // Starts a proxy, and requests upload URLs behind it. The path of an upload is its number.
    private async Task AddTargetsAsync(HttpClient server, ProxySample sample, int count)
    {
        var proxy = new ProxyProcess(sample, server.BaseAddress!.Authority);
        _proxies.Add(proxy);
        await proxy.StartAsync();
        for (var added = 0; added < count; added++)
        {
            var request = new { path = $"{_targets.Count}", baseUrl = proxy.Address };
            using var response = await server.PostAsJsonAsync("/v1/originals:sign-upload", request, Cancel);
            var signed = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Cancel);
            _targets.Add(new((string)signed!["url"]!, proxy.Certificate));
        }
    }

    private ChildProcess StartUploader(object options, int? bytesPerSecond = null, int? stallAt = null)
    {
        var file = TestFiles.PhotoPath(PhotoName);
        var input = new { targets = _targets, host = SampleInstaller.Host, file, options, bytesPerSecond, stallAt };
        var script = Path.Combine(TestFiles.Root, "tests/Millrace.Servers.Tests/Proxies/tus.mjs");
        return new("node", script, JsonSerializer.Serialize(input, JsonSerializerOptions.Web));
    }

    private Task WaitForAllAsync(ChildProcess uploader, string text) => Wait.UntilAsync(
        () => uploader.HasExited || _targets.Index().All(target => CountLines(uploader, $"{target.Index} {text}") > 0),
        $"every upload has reported '{text}'");

    // A second POST means that the client has started from zero.
    private async Task AssertStoredAsync(HttpClient server, ChildProcess uploader)
    {
        await uploader.WaitForExitAsync(TimeSpan.FromMinutes(3));
        for (var number = 0; number < _targets.Count; number++)
        {
            var counts = (CountLines(uploader, $"{number} POST 201"), CountLines(uploader, $"{number} stored"));
            Assert.True(counts == (1, 1), $"Upload {number} is wrong:\n{uploader.OutputText}{uploader.Errors}");
            Assert.Equal(Photo, await DownloadAsync(server, number));
        }
    }

    private static async Task<byte[]> DownloadAsync(HttpClient server, int number)
    {
        while (true)
        {
            using var response = await server.GetAsync($"/v1/originals/{number}", Cancel);
            if (response.Headers.RetryAfter?.Delta is not { } delay)
                return await response.Content.ReadAsByteArrayAsync(Cancel);
            await Task.Delay(delay, TimeProvider.System, Cancel);
        }
    }

    private static int CountLines(ChildProcess uploader, string start) =>
        uploader.OutputText.Split('\n').Count(line => line.StartsWith(start, StringComparison.Ordinal));

    private sealed record Target(string Url, string? Ca);
}
