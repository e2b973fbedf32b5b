using System.Text.Json.Nodes;
using Millrace.Client;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Tenants;

/// <summary>A new tenant with some originals, and a client that changes them outside the console.</summary>
internal sealed class Shop(ConsoleFixture console, ConsoleServer server, string key) : IDisposable
{
    public const string Photo = "p16-fossa.jpg";

    private readonly HttpClient _http = new();

    public OriginalsClient Originals => Client.Originals;

    public JobsClient Jobs => Client.Jobs;

    private MillraceClient Client => new(new() { BaseUrl = server.Url, ApiKey = key }, _http);

    public static async Task<Shop> CreateAsync(ConsoleFixture console, string name, params string[] paths)
    {
        var server = await console.GetServerAsync();
        var shop = new Shop(console, server, (await server.CreateTenantAsync(name)).Key);
        foreach (var path in paths) await shop.UploadAsync(path, Photo);
        return shop;
    }

    public Task<ConsoleTab> OpenAsync(string page) => console.OpenAsync(server, key, page);

    public HttpClient CreateClient() => server.CreateClient(key);

    public async Task UploadAsync(string path, string photo)
    {
        using var content = new MemoryStream(TestFiles.Photo(photo));
        await Originals.UploadAsync(path, content, cancellationToken: Cancel);
    }

    public async Task<string[]> ListAsync() =>
        await Originals.ListAsync(cancellationToken: Cancel).Select(original => original.Path).ToArrayAsync(Cancel);

    public Task<JsonNode> GetAsync(string path) => SendAsync(HttpMethod.Get, path, null);

    public Task<JsonNode> PutAsync(string path, object body) => SendAsync(HttpMethod.Put, path, body);

    public Task<JsonNode> PostAsync(string path, object? body) => SendAsync(HttpMethod.Post, path, body);

    public Task DeleteAsync(string path) => SendAsync(HttpMethod.Delete, path, null);

    /// <summary>Signs a URL with a new pair, and waits until the edge serves it.</summary>
    public async Task<string> SignAsync(object request)
    {
        await PostAsync("v1/account/signing-pairs", null);
        var url = (string)(await PostAsync("v1/account/urls:sign", request))["url"]!;
        await Wait.UntilAsync(
            async () =>
            {
                using var response = await _http.GetAsync(new Uri(url), Cancel);
                return response.IsSuccessStatusCode;
            },
            "the edge serves " + url);
        return url;
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, object? body)
    {
        using var client = CreateClient();
        using var request = new HttpRequestMessage(method, path);
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await client.SendAsync(request, Cancel);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {text}");
        return text.Length == 0 ? new JsonObject() : JsonNode.Parse(text)!;
    }
}
