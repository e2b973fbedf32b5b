using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

public sealed class StoredOriginalTests
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    private readonly ConcurrentDictionary<string, string> _acknowledged = new();
    private readonly ConcurrentDictionary<string, string> _attempted = new();
    private int _uploads;

    [Fact]
    public async Task Uploads_WhenTheServerIsKilled_AreCompleteAndCountedExactly()
    {
        await using var service = await ServiceProcess.LaunchAsync(
            """{"Storage": {"Files": {"RowBytesMax": 131072}}}""");
        for (var round = 1; round <= 2; round++)
        {
            var clients = Enumerable.Range(0, 6).Select(writer => UploadAsync(service.Client, writer)).ToList();
            var wanted = Volatile.Read(ref _uploads) + 60;
            await Wait.UntilAsync(() => Volatile.Read(ref _uploads) > wanted, "uploads are acknowledged");

            await service.KillAndRestartAsync();

            await Task.WhenAll(clients);
            await AssertConsistentAsync(service.Client);
        }
        using var image = await service.Client.GetAsync("/unsafe/w:30/plain/original:///0/0.jpg@webp", Cancel);
        Assert.Equal("image/webp", image.Content.Headers.ContentType?.MediaType);
    }

    // Each path has the last acknowledged file, or the one that was being uploaded.
    private async Task AssertConsistentAsync(HttpClient client)
    {
        var page = (await client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel))!;
        var listed = page["originals"]!.AsArray().ToDictionary(one => $"{one!["path"]}", one => $"{one!["sha256"]}");
        Assert.Subset(listed.Keys.ToHashSet(), _acknowledged.Keys.ToHashSet());
        var bytes = 0L;
        foreach (var (path, hash) in listed)
        {
            var file = await client.GetByteArrayAsync("/v1/originals/" + path, Cancel);
            Assert.Equal(hash, Hash(file));
            Assert.Contains(hash, new[] { _acknowledged.GetValueOrDefault(path), _attempted[path] });
            (_acknowledged[path], bytes) = (hash, bytes + file.Length);
        }
        Assert.Equal(bytes, (long)page["storedBytes"]!);
    }

    // Uploads distinct files until the server is killed. The store keeps small and large files in different places.
    private async Task UploadAsync(HttpClient client, int writer)
    {
        try
        {
            for (var number = 0; ; number++)
            {
                var path = $"{writer}/{number % 13}.jpg";
                byte[] file = [.. Photo, .. new byte[(number % 2 * 300_000) + Volatile.Read(ref _uploads)]];
                _attempted[path] = Hash(file);
                using var content = new ByteArrayContent(file);
                using var response = await client.PutAsync("/v1/originals/" + path, content, Cancel);
                Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Cancel));
                _acknowledged[path] = Hash(file);
                Interlocked.Increment(ref _uploads);
            }
        }
        catch (Exception exception) when (
            exception is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            // The server was killed.
        }
    }

    private static string Hash(byte[] file) => System.Convert.ToHexStringLower(SHA256.HashData(file));
}
