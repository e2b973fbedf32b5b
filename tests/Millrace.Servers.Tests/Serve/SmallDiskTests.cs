using System.Text.Json.Nodes;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Runs a server with default settings on a disk of 200 MB.</summary>
public sealed class SmallDiskTests
{
    private static readonly byte[] Photo = [.. TestFiles.Photo("p16-fossa.jpg"), .. new byte[4_200_000]];

    [Fact]
    public async Task Visitor_CannotFillTheDisk_AndEmptyingTheTrashFreesAFullDisk()
    {
        using var data = new TemporaryDirectory();
        const string mount = "mount -t tmpfs -o size=200m none \"$0\" && exec setpriv --bounding-set -all \"$@\"";
        await using var server = MillraceProcess.Start(
            "unshare", ["-rm", "sh", "-c", mount, data.Path, TestFiles.Executable, .. ServiceProcess.Arguments(data)],
            []);
        using var client = await server.ConnectAsync();
        using var signed = await client.PostAsJsonAsync("/v1/originals:sign-upload", new { path = "avatar" }, Cancel);
        var url = $"{(await signed.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["url"]}";
        client.DefaultRequestHeaders.Add("Millrace-Tenant", "other");

        var statuses = await Task.WhenAll(Enumerable.Range(0, 8).Select(version => PutAsync(client, url, version)));
        Assert.Equal([201, .. Enumerable.Repeat(403, 7)], statuses.Order());

        var count = 0;
        while (await PutAsync(client, $"/v1/originals/{count}") == 201) count++;
        await File.WriteAllBytesAsync($"/proc/{server.Id}/root{data["foreign"]}", new byte[10 << 20], Cancel);
        for (var i = 0; i < count; i++)
        {
            using var deleted = await client.DeleteAsync($"/v1/originals/{i}", Cancel);
            Assert.Equal(204, (int)deleted.StatusCode);
        }
        var trash = await client.GetFromJsonAsync<JsonNode>("/v1/originals:trash", Cancel);
        Assert.InRange(count, 10, 50);
        Assert.Equal((count, 503), ((int)trash!["trashCount"]!, await PutAsync(client, "/v1/originals/new")));
        using var emptied = await client.PostAsJsonAsync("/v1/originals:empty-trash", new { all = true }, Cancel);
        Assert.Equal((200, 201), ((int)emptied.StatusCode, await PutAsync(client, "/v1/originals/new")));
    }

    private static async Task<int> PutAsync(HttpClient client, string url, int version = 0)
    {
        using var content = new ByteArrayContent([.. Photo, (byte)version]);
        using var response = await client.PutAsync(url, content, Cancel);
        return (int)response.StatusCode;
    }
}
