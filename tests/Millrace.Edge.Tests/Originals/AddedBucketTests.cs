using Microsoft.Extensions.DependencyInjection;
using Millrace.Originals;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests that the API behaves alike whether or not the originals are older than the shared bucket.</summary>
public sealed class AddedBucketTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Originals_CanBeReadAndChanged(bool isUnmoved)
    {
        await using var server = await StartAsync(isUnmoved, "a.png", "b.png", "c.png", "d/1.png", "e.png", "f.png");
        await server.PutAsync("new.png", 2);

        Assert.Equal(1, (await server.ViewAsync("a.png")).Version);
        Assert.Equal(200, (await server.SendAsync("GET", "/v1/originals/a.png")).Status);
        Assert.Equal(200, (await server.SendAsync("GET", "/v1/originals:preview?path=a.png")).Status);
        Assert.Equal(412, (await server.PutAsync("a.png", 2, ("If-None-Match", "*"))).Status);
        Assert.Equal(200, (await server.PutAsync("b.png", 2)).Status);
        Assert.Equal(204, (await server.SendAsync("DELETE", "/v1/originals/c.png")).Status);
        await PostAsync(server, "delete-prefix", new { prefix = "d/" });
        await PostAsync(server, "move", new { source = "original:///e.png", path = "moved.png" });
        await PostAsync(server, "copy", new { source = "original:///f.png", path = "copy.png" });
        await PostAsync(server, "set-focal-point", new { path = "f.png", focalPoint = new { x = 0.1, y = 0.2 } });

        Assert.Equal(
            ["a.png", "b.png", "copy.png", "f.png", "moved.png", "new.png"], await ListAsync(server, "", "originals"));
        Assert.Equal((2, 404), ((await server.ViewAsync("b.png")).Version, (await server.ViewAsync("c.png")).Status));
        Assert.Equal(["d/1.png", "c.png", "b.png"], await ListAsync(server, ":trash", "entries"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Trash_CanBeRestoredAndEmptied(bool isUnmoved)
    {
        string[] paths = ["a.png", "b.png", "c.png"];
        await using var server = await StartAsync(isUnmoved, paths);
        var (library, trashing) = (GetLibrary(server, isUnmoved), new WriteConditions { UsesTrash = true });
        foreach (var path in paths) await library.DeleteAsync(KeyServer.Tenant, path, trashing, Cancel);
        var id = (await library.Trash.ListAsync(KeyServer.Tenant, new("a"), Cancel)).Entries[0].Id;

        Assert.Equal(200, (await server.SendAsync("GET", $"/v1/originals:preview?id={id}")).Status);
        await PostAsync(server, "restore", new { id });
        await PostAsync(server, "restore-prefix", new { prefix = "b" });
        Assert.Equal(["c.png"], await ListAsync(server, ":trash", "entries"));
        await PostAsync(server, "empty-trash", new { prefix = "c" });

        Assert.Equal(["a.png", "b.png"], await ListAsync(server, "", "originals"));
        Assert.Empty(await ListAsync(server, ":trash", "entries"));
    }

    private static async Task<OriginalsServer> StartAsync(bool isUnmoved, params string[] paths)
    {
        var server = await OriginalsServer.StartAsync(
            services: services => services.AddSingleton(new SharedOriginalsStore(new MemoryObjectStore(), "eu")));
        foreach (var path in paths)
        {
            var upload = new OriginalUpload(path, FakeImages.Png(1, bytes: 200), "png", "image/png", 1, 1);
            await GetLibrary(server, isUnmoved).PutAsync(KeyServer.Tenant, upload, WriteConditions.None, Cancel);
        }
        return server;
    }

    private static OriginalLibrary GetLibrary(OriginalsServer server, bool isUnmoved) =>
        server.Get<OriginalLibraries>().All[isUnmoved ? 0 : 1];

    private static async Task PostAsync(OriginalsServer server, string action, object request)
    {
        var reply = await server.SendAsync("POST", "/v1/originals:" + action, JsonContent.Create(request));
        Assert.True(reply.Status is 200 or 201, $"{action}: {reply.Text}");
    }

    private static async Task<IEnumerable<string?>> ListAsync(OriginalsServer server, string action, string field) =>
        (await server.SendAsync("GET", "/v1/originals" + action)).Json().GetProperty(field).EnumerateArray()
            .Select(each => each.TryGetProperty("original", out var trashed) ? trashed : each)
            .Select(each => each.GetProperty("path").GetString());
}
