using Millrace.Client;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Tenants;

/// <summary>A new tenant with some originals, and a client that changes them outside the console.</summary>
internal sealed class Shop(ConsoleFixture console, ConsoleServer server, string key) : IDisposable
{
    public const string Photo = "p16-fossa.jpg";

    private readonly HttpClient _http = new();

    public OriginalsClient Originals =>
        new MillraceClient(new() { BaseUrl = server.Url, ApiKey = key }, _http).Originals;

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

    public void Dispose() => _http.Dispose();
}
