using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Originals;
using Millrace.Edge.Originals;
using Millrace.Originals;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;
using static Millrace.Edge.Tests.Originals.TusClient;

namespace Millrace.Edge.Tests.Originals;

public sealed class TusCleanupTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly string[] Prefixes = ["original-parts", "original-uploads", "original-upload-receipts"];

    [Fact]
    public async Task Upload_ThatIsTerminatedReplacedOrExpired_LeavesNothing()
    {
        await using var server = await StartAsync(null, null, ("Edge:Originals:ClockRest", "00:00:00"));
        var url = await server.SignAsync(new { path = "a" });
        var (replaced, terminated) = (await BeginAsync(server, url), await BeginAsync(server, url));
        Assert.Equal(204, (await terminated.SendAsync("POST", ("X-HTTP-Method-Override", "DELETE"))).Status);
        Assert.Empty(ListKeys(server.Store));
        var abandoned = await BeginAsync(server, url);
        var complete = await CreateAsync(server, await server.SignAsync(new { path = "b" }), 200);
        await complete.PatchAsync(0, FakeImages.Png());

        await server.Keys.Server.RunTasksAsync();
        Assert.Equal(3, ListKeys(server.Store).Count);
        server.Keys.Server.Parts.Time.Shift(UploadId.Lifetime);

        foreach (var upload in (TusClient[])[replaced, terminated, abandoned, complete])
            Assert.Equal(404, (await upload.SendAsync("HEAD")).Status);
        await server.Keys.Server.RunTasksAsync();
        Assert.Empty(ListKeys(server.Store));
    }

    [Fact]
    public async Task Creation_AtTheTenantsLimit_IsRejectedUntilAnUploadIsAnHourOld()
    {
        await using var server = await StartAsync(CreateFeed(storedBytesMax: 500));
        var oldest = await BeginAsync(server, await server.SignAsync(new { path = "a" }));
        var other = await BeginAsync(server, await server.SignAsync(new { path = "b" }));
        var url = await server.SignAsync(new { path = "c", expiresInSeconds = 9000 });

        Assert.Equal("423 too-many-unfinished-uploads", (await PostAsync(server, url, 200)).Outcome);
        Assert.Equal(4, ListKeys(server.Store).Count);
        server.Keys.Server.Parts.Time.Shift(TimeSpan.FromHours(1));

        await BeginAsync(server, url);
        Assert.Equal((404, 10), ((await oldest.SendAsync("HEAD")).Status, await other.ReadOffsetAsync()));
    }

    [Fact]
    public async Task Sweep_OfAnErasedTenantWithoutOriginals_DeletesItsUploads()
    {
        var management = new MemoryOriginalsFeed { Erased = { "erased" } };
        await using var server = await StartAsync(null, services => services.AddSingleton<IOriginalsFeed>(management));
        var uploads = server.Get<OriginalLibraries>().All[0].Unfinished;
        foreach (var tenant in (string[])["erased", "unknown"]) await StoreAsync(uploads, tenant, "a");

        await server.Get<OriginalSweepService>().RunOnceAsync(None);
        await server.Keys.Server.RunTasksAsync();

        Assert.Equal(["unknown", "unknown"], ListKeys(server.Store).Select(key => key.Split('/')[1]));
    }

    [Fact]
    public async Task Delete_AfterACrashOrDuringAWrite_LeavesNoBytes()
    {
        var store = new MemoryObjectStore();
        var uploads = new UnfinishedUploads(store);
        await StoreAsync(uploads, "shop", "kept");
        var kept = ListKeys(store);
        var id = await StoreAsync(uploads, "shop", "erased");
        store.Heal();
        store.Failure = new(1, Happens: true, Lasts: true);
        await Assert.ThrowsAnyAsync<IOException>(() => uploads.DeleteAsync("shop", id.Equals, None));
        store.Heal();

        await uploads.DeleteAsync("shop", id.Equals, None);
        Assert.Equal(kept, ListKeys(store));

        Assert.False(await uploads.AppendAsync("shop", id, 10, new byte[10]));
        Assert.Equal(kept, ListKeys(store));
    }

    private static async Task<UploadId> StoreAsync(UnfinishedUploads uploads, string tenant, string path)
    {
        var id = UploadId.Create(TimeProvider.System.GetUtcNow(), OriginalRequest.Hash(path), 200);
        Assert.True(await uploads.TryCreateAsync(tenant, id, new(path, ""), null));
        Assert.True(await uploads.AppendAsync(tenant, id, 0, new byte[10]));
        return id;
    }

    private static async Task<TusClient> BeginAsync(OriginalsServer server, string url)
    {
        var upload = await CreateAsync(server, url, 200);
        Assert.Equal("204", (await upload.PatchAsync(0, new byte[10])).Outcome);
        return upload;
    }

    private static List<string> ListKeys(MemoryObjectStore store) =>
        [.. store.Keys.Where(key => Prefixes.Contains(key.Split('/')[0]))];
}
