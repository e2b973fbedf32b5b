using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Pages;

/// <summary>Runs <c>examples/uploads</c> in Chromium, with the real Uppy and FilePond.</summary>
public sealed class UploadExampleTests : IDisposable
{
    private const string Settings = """{ "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] } }""";
    private const string Large = "width=4000&height=3000&enlarge=true&sharpen=2&quality=100";

    private static readonly string Example = Path.Combine(TestFiles.Root, "examples", "uploads");

    private readonly TemporaryDirectory _folder = new();
    private readonly int _port = FreePort.Take();

    private string Url => $"http://127.0.0.1:{_port}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Example_WhenTheConnectionBreaksThreeTimes_StoresShowsAndErasesEachUploadersPhoto()
    {
        await using var service = await Service.StartWithKeysAsync(Settings);
        var (key, secret) = await ConfigureAsync(service);
        var large = await CreatePhotoAsync(service, Large);
        var small = await CreatePhotoAsync(service, "width=400&height=200");
        var bytes = new FileInfo(large).Length;
        using var relay = new CuttingRelay(service.Address, bytes / 4, bytes / 2, bytes * 3 / 4);
        await using var application = await StartExampleAsync(service, key, secret, relay);

        var page = await UsePageAsync<PageOutcome>(
            "upload.mjs", new { url = Url, tus = large, xhr = small, filepond = small });

        TestFiles.Report("upload-example", $"{relay.SentBytes} bytes were sent for a photo of {bytes} bytes.");
        Assert.Equal(["Complete", "Complete", "Upload complete"], page.Statuses);
        Assert.Equal(
            ["Seller 42, 400 × 200", "Seller 42, 400 × 200", "Seller 42, 4000 × 3000"],
            page.Captions.Order(StringComparer.Ordinal));
        Assert.Equal([400, 400, 400], page.Widths);
        Assert.Equal("damaged, then width 400 after progress 1", page.ClientOutcome);
        Assert.Equal(3, relay.Cuts);
        Assert.InRange(relay.SentBytes, bytes, bytes * 1.3);
        var listing = await service.Client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel);
        Assert.Empty(listing!["originals"]!.AsArray());
    }

    [Fact]
    public async Task Example_WithACarelessUser_ResumesExplainsAndRetriesWithANewUrl()
    {
        await using var service = await Service.StartWithKeysAsync(Settings);
        var (key, secret) = await ConfigureAsync(service);
        var large = await CreatePhotoAsync(service, Large);
        string[] small =
        [
            await CreatePhotoAsync(service, "width=400&height=200"),
            await CreatePhotoAsync(service, "width=300&height=200"),
        ];
        var damaged = _folder.Write("damaged.jpg", File.ReadAllBytes(small[0])[..5_000]);
        using var relay = new CuttingRelay(service.Address, new FileInfo(large).Length / 2);
        await using var application = await StartExampleAsync(service, key, secret, relay);

        var page = await UsePageAsync<CarelessOutcome>("careless.mjs", new { url = Url, large, small, damaged });

        Assert.True(page.OffsetAfterReload > 0, "The upload started from zero.");
        Assert.All(page.Errors, error => Assert.StartsWith("The image is damaged", error));
        Assert.Equal([2, 2, 2], page.UrlsOfRejectedFile);
        Assert.Equal(0, page.UndoButtons);
        var listing = await service.Client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel);
        Assert.Equal(1 + (3 * small.Length), listing!["originals"]!.AsArray().Count);
    }

    [Fact]
    public async Task Example_WhenUploadUrlsAreRefused_ExplainsWaitsAndStoresNothingAfterAnErasure()
    {
        await using var service = await Service.StartWithKeysAsync(Settings);
        await RunAsync(service, "tenants change first --override requestsPerSecond=5 --override burst=10", "id");
        var (key, secret) = await ConfigureAsync(service);
        var photo = await CreatePhotoAsync(service, "width=40&height=20");
        using var relay = new CuttingRelay(service.Address);
        await using var application = await StartExampleAsync(service, key, secret, relay);

        var page = await UsePageAsync<RefusedOutcome>("refused.mjs", new { url = Url, photo, count = 21 });

        Assert.Equal(("Too many requests. Please try again.", "Complete"), (page.Failure, page.Batch));
        Assert.StartsWith("Your photos were erased", page.Erasure, StringComparison.Ordinal);
        var listing = await service.Client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel);
        Assert.Empty(listing!["originals"]!.AsArray());
    }

    [Fact]
    public void Guide_ShowsTheRecipesOfTheExample()
    {
        var files = ((string[])["index.html", "server.mjs"]).Select(name => Path.Combine(Example, name));
        var lines = files.SelectMany(File.ReadLines).Select(line => line.Trim()).ToHashSet();

        var recipes = Documents.Blocks("guides/uploads.md", "javascript").ToList();

        Assert.NotEmpty(recipes);
        Assert.All(recipes.SelectMany(recipe => recipe.Split('\n')), line => Assert.Contains(line.Trim(), lines));
    }

    private async Task<(string Key, string Secret)> ConfigureAsync(Service service)
    {
        await RunAsync(service, "signing-pairs create first", "key");
        var secret = await RunAsync(service, $"endpoints put first uploads {Url}/webhook", "secret");
        var key = await RunAsync(service, "keys create first --name web --scopes convert,jobs,account", "key");
        service.Client.DefaultRequestHeaders.Authorization = new("Bearer", key);
        return (key, secret);
    }

    // Runs a command, and returns a field of its output.
    private static async Task<string> RunAsync(Service service, string command, string field)
    {
        var run = await MillraceProcess.RunAsync([.. command.Split(' '), "--data", service.Data.Path, "--json"]);
        Assert.True(run.ExitCode == 0, run.Errors);
        return (string)JsonNode.Parse(run.Output)![field]!;
    }

    private async Task<string> CreatePhotoAsync(Service service, string size)
    {
        using var photo = new ByteArrayContent(TestFiles.Photo("p04-picos.jpg"));
        using var response =
            await service.Client.PostAsync($"/v1/images:convert?{size}&fit=cover&format=jpeg", photo, Cancel);
        var bytes = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(Cancel);
        return _folder.Write($"{bytes.Length}.jpg", bytes);
    }

    private async Task<ServerProcess> StartExampleAsync(Service service, string key, string secret, CuttingRelay relay)
    {
        Assert.True(Directory.Exists(Path.Combine(Example, "node_modules")),
            "The example's packages are not installed. Run: npm ci --prefix examples/uploads");
        var start = new ProcessStartInfo("node", [Path.Combine(Example, "server.mjs")])
        {
            Environment =
            {
                ["MILLRACE_URL"] = service.Address.GetLeftPart(UriPartial.Authority),
                ["PUBLIC_URL"] = relay.Url,
                ["API_KEY"] = key,
                ["WEBHOOK_SECRET"] = secret,
                ["PORT"] = _port.ToString(CultureInfo.InvariantCulture),
            },
        };
        var application = new ServerProcess("The example", start, _folder["example.log"]) { Ports = [_port] };
        await application.StartAsync(Cancel);
        return application;
    }

    private async Task<T> UsePageAsync<T>(string name, object input)
    {
        var script = Path.Combine(TestFiles.Root, "tests/Millrace.Servers.Tests/Pages/browser", name);
        var screenshot = Path.Combine(TestFiles.Root, "artifacts", "upload-example.png");
        await using var node = new ChildProcess("node", script, JsonSerializer.Serialize(input), screenshot);
        var line = await node.ReadLineAsync(TimeSpan.FromMinutes(5));
        await node.WaitForExitAsync();
        Assert.True(line is not null, node.Errors + File.ReadAllText(_folder["example.log"]));
        return JsonSerializer.Deserialize<T>(line, JsonSerializerOptions.Web)!;
    }

    private sealed record PageOutcome(
        List<string> Statuses, List<string> Captions, List<int> Widths, string ClientOutcome);

    private sealed record RefusedOutcome(string Failure, string Batch, string Erasure);

    private sealed record CarelessOutcome(
        long OffsetAfterReload, List<string> Errors, List<int> UrlsOfRejectedFile, int UndoButtons);
}
