using System.Text;
using Millrace.Engines;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests <c>millrace originals import</c> with a list of URLs and paths.</summary>
public sealed class UrlListImportTests
{
    [Fact]
    public async Task Import_OfAList_StoresWhatItCanFetchAndResumes()
    {
        await using var origin = await StubServer.StartAsync(async context =>
        {
            var name = context.Request.Path.Value!;
            context.Response.StatusCode = name switch { "/missing" => 404, "/down" => 503, _ => 200 };
            await context.Response.Body.WriteAsync(Shop.Image(name));
        });
        await using var server = await Service.StartAsync(["--kernels", "1"], $$"""
            {
              "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
              "Edge": { "Jobs": {
                "UrlSources": [{ "Scheme": "http", "HostSuffix": "127.0.0.1", "Port": {{origin.Port}} }]
              } }
            }
            """);
        using var shop = new Shop(server.Address, "shop");
        await shop.StoreAsync("old/kept.jpg");
        string[] lines = ["/a\t\"red shoe.jpg\"", "/b 'kept.jpg'", "/missing missing.jpg", "/down down.jpg"];
        string[] command = ["import", shop.Disk["urls.txt"], "--prefix", "old"];

        Write(lines[0], "/c red shoe.jpg");
        Assert.Contains("Line 2", await shop.RunAsync(2, command), StringComparison.Ordinal);
        Write(lines);
        var output = await shop.RunAsync(1, command);

        Assert.Contains("old/missing.jpg", output, StringComparison.Ordinal);
        Assert.Contains("old/down.jpg", output, StringComparison.Ordinal);
        await shop.AssertStoredAsync("old/kept.jpg", "old/red shoe.jpg");
        Assert.Equal(Shop.Image("/a"), await shop.ReadAsync("old/red shoe.jpg"));
        Assert.Equal(Shop.Image("old/kept.jpg"), await shop.ReadAsync("old/kept.jpg"));
        var calls = origin.Calls;
        Write(lines[..2]);
        await shop.RunAsync(0, command);
        Assert.Equal(calls, origin.Calls);

        void Write(params string[] list) => shop.Disk.Write(
            "urls.txt", Encoding.UTF8.GetBytes(string.Concat(list.Select(line => $"{origin.Address}{line}\r\n"))));
    }
}
