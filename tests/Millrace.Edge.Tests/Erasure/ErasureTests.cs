using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Core.Tickets;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Erasure;
using Millrace.Edge.Tests.Delivery;
using Millrace.Edge.Tests.Originals;
using Millrace.Originals;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>Tests the erasure of originals and of jobs. The width of a test image identifies its bytes.</summary>
public sealed class ErasureTests
{
    private static readonly object Seller = new { prefix = "sellers/4/" };

    [Fact]
    public async Task Erase_OfAFolder_RemovesItsFilesAndJobsAndNothingElse()
    {
        await using var server = await OriginalsServer.StartAsync();
        var erasedJobs = await FillAsync(server, "sellers/4/");
        await server.PutAsync("sellers/4/shared.png", 5);
        await server.PutAsync("sellers/42/shared.png", 5);
        var keptJob = await RunJobAsync(server, "sellers/42/shared.png");

        var counted = await EraseAsync(server, new { prefix = "sellers/4/", dryRun = true });
        Assert.Equal(200, (await server.ViewAsync("sellers/4/a.png")).Status);
        var erased = await EraseAsync(server, Seller);

        const string counts = """{"originals":3,"trashEntries":1,"jobs":2,"events":0,"uploads":0,"complete":true}""";
        Assert.Equal((counts, counts), (counted.Text, erased.Text));
        Assert.Empty(FindImages(server, 1, 2, 3));
        Assert.Equal(404, (await server.ViewAsync("sellers/4/a.png")).Status);
        foreach (var job in erasedJobs) Assert.Equal(404, (await server.SendAsync("GET", job + "/result")).Status);
        Assert.Single(server.Store.Keys, key => key.Contains(".result.", StringComparison.Ordinal));
        Assert.Equal(200, (await server.SendAsync("GET", keptJob + "/result")).Status);
        Assert.Equal(5, (await server.ViewAsync("sellers/42/shared.png")).Version);
    }

    [Theory]
    [InlineData(5, 404)]
    [InlineData(7, 200)]
    public async Task Erase_OfAJobsWatermark_RemovesTheJobUnlessACopyRemains(int logo, int status)
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("sellers/4/mark.png", 7);
        await server.PutAsync("logo.png", logo);
        await server.PutAsync("card.png", 1);
        var job = await RunJobAsync(server, "card.png", "sellers/4/mark.png");

        Assert.Equal(200, (await EraseAsync(server, Seller)).Status);

        Assert.Equal(status, (await server.SendAsync("GET", job + "/result")).Status);
        Assert.Equal(status == 200, FindImages(server, 7).Any());
    }

    [Fact]
    public async Task Erase_KeepsTheJobOfACopyInTheTrash()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("sellers/4/a.png", 1);
        await server.PutAsync("sellers/42/a.png", 1);
        var job = await RunJobAsync(server, "sellers/42/a.png");
        await server.PutAsync("sellers/42/a.png", 2);

        Assert.Equal(200, (await EraseAsync(server, Seller)).Status);

        Assert.Equal(200, (await server.SendAsync("GET", job + "/result")).Status);
    }

    [Theory]
    [InlineData("""{"prefix": "sellers/4"}""")]
    [InlineData("""{"prefix": "/"}""")]
    [InlineData("""{"path": "sellers/4/"}""")]
    [InlineData("""{"path": "a.png", "prefix": "sellers/"}""")]
    [InlineData("{}")]
    public async Task Erase_WithoutOnePathOrFolder_IsRejected(string body)
    {
        await using var server = await OriginalsServer.StartAsync();

        var reply = await server.SendAsync(
            "POST", "/v1/originals:erase", new StringContent(body, Encoding.UTF8, "application/json"));

        Assert.Equal("400 bad-parameter", reply.Outcome);
    }

    [Fact]
    public async Task Erase_AfterACrashAtAnyStep_CompletesWhenRepeated()
    {
        await using var server = await OriginalsServer.StartAsync();
        var library = server.Get<OriginalLibraries>().All[0];
        for (var step = 1; ; step++)
        {
            // The garbage of earlier rounds would add steps.
            Assert.InRange(step, 1, 100);
            await library.ReleaseGarbageAsync(KeyServer.Tenant);
            var selection = new { prefix = $"{step}/" };
            await FillAsync(server, selection.prefix);
            server.Store.Heal();
            server.Store.Failure = new(step, Happens: step % 2 == 0, Lasts: true);

            var interrupted = await EraseAsync(server, selection);
            server.Store.Heal();
            if (interrupted.Status != 200) Assert.Equal(200, (await EraseAsync(server, selection)).Status);

            Assert.Empty(FindImages(server, 1, 2, 3));
            Assert.DoesNotContain(server.Store.Keys, key => key.Contains(".result.", StringComparison.Ordinal));
            if (interrupted.Status == 200) break;
        }
    }

    [Fact]
    public async Task Erase_OfAPath_DisablesOnlyItsEarlierUploadUrls()
    {
        await using var server = await OriginalsServer.StartAsync();
        var earlier = await server.SignAsync(new { path = "cafe\u0301/a.png" });
        var other = await server.SignAsync(new { path = "caf\u00E9/a.png.png" });

        await EraseAsync(server, new { path = "caf\u00E9/a.png" });
        var later = await server.SignAsync(new { path = "caf\u00E9/a.png" });

        Assert.Equal("403 upload-url-invalid", (await UploadAsync(server, earlier)).Outcome);
        Assert.Equal(201, (await UploadAsync(server, other)).Status);
        Assert.Equal(201, (await UploadAsync(server, later)).Status);
    }

    [Fact]
    public async Task Erase_OfAFolder_RemovesItsUnfinishedUploads()
    {
        await using var server = await OriginalsServer.StartAsync();
        var image = TusClient.CreateImage(1_000);
        var url = await server.SignAsync(new { path = "sellers/4/a.png" });
        var upload = await TusClient.CreateAsync(server, url, image.Length);
        Assert.Equal(204, (await upload.PatchAsync(0, image[..500])).Status);

        var erased = await EraseAsync(server, Seller);

        Assert.Equal(1, erased.Json().GetProperty("uploads").GetInt32());
        Assert.DoesNotContain(server.Store.Keys, key => server.Store.Bytes(ObjectKey.Parse(key))?.Length == 500);
        Assert.Equal(403, (await upload.PatchAsync(500, image[500..])).Status);
    }

    // Before its announcement, an upload notices the erasure. Afterward, the erasure notices the upload.
    [Theory]
    [InlineData(OriginalKeys.Changes, 200, 403)]
    [InlineData("originals/tenant-a/contents/", 202, 201)]
    public async Task Erase_DuringAnUpload_IsCompleteOnlyIfNoFileCanRemain(string pausedAt, int erasure, int upload)
    {
        await using var server = await OriginalsServer.StartAsync();
        var url = await server.SignAsync(new { path = "sellers/4/a.png" });
        var (paused, resumed) = (new TaskCompletionSource(), new TaskCompletionSource());
        server.Store.OnPut = key => $"{key}".StartsWith(pausedAt, StringComparison.Ordinal) && paused.TrySetResult()
            ? resumed.Task
            : Task.CompletedTask;
        var uploading = UploadAsync(server, url);
        await paused.Task;

        var first = await EraseAsync(server, Seller);
        resumed.SetResult();

        Assert.Equal((erasure, upload), (first.Status, (await uploading).Status));
        if (first.Status != 200) Assert.Equal(200, (await EraseAsync(server, Seller)).Status);
        Assert.Empty(FindImages(server, 1));
    }

    [Fact]
    public async Task Erase_WhileAJobIsBeingSubmitted_RejectsTheJob()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("sellers/4/a.png", 1);
        server.Store.OnPut = async key =>
        {
            if (JobObject.Parse(key)?.Part == JobPart.Source) await EraseAsync(server, Seller);
        };

        var job = JsonContent.Create(new { source = "original:///sellers/4/a.png", transform = "width=1" });

        Assert.Equal("404 source-not-found", (await server.SendAsync("POST", "/v1/jobs", job)).Outcome);
        Assert.Empty(FindImages(server, 1));
    }

    [Fact]
    public async Task Erase_WithManyNewerJobs_ContinuesAtTheCursor()
    {
        await using var server = await OriginalsServer.StartAsync();
        await FillAsync(server, "sellers/4/");
        var later = server.Keys.Server.Parts.Time.GetUtcNow().AddMinutes(1);
        for (var count = 0; count < JobSearch.ObjectsMax; count++)
            server.Store.Set(JobKeys.Source(KeyServer.Tenant, Guid.CreateVersion7(later)), [1]);

        var first = await EraseAsync(server, Seller);
        var cursor = first.Json().GetProperty("next").GetString();
        var second = await EraseAsync(server, new { prefix = "sellers/4/", cursor });

        Assert.Equal((202, 200), (first.Status, second.Status));
        Assert.Empty(FindImages(server, 1, 2, 3));
    }

    [Fact]
    public async Task EraseJob_ThatAWorkerHasStarted_IsCompleteAfterItsResultsAreGone()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("a.png", 1);
        var ticket = await SubmitAsync(server, "a.png");
        await server.Keys.Server.ClaimAsync(ticket);
        var erase = $"/v1/jobs/{ticket.Id}:erase";

        var running = await server.SendAsync("POST", erase);
        await server.Keys.Server.EndAsync(ticket);
        var (ended, repeated) = (await server.SendAsync("POST", erase), await server.SendAsync("POST", erase));

        Assert.Equal((202, 200, 200), (running.Status, ended.Status, repeated.Status));
        Assert.Equal(404, (await server.SendAsync("GET", $"/v1/jobs/{ticket.Id}")).Status);
        var parts = server.Store.Keys.Select(key => JobObject.Parse(ObjectKey.Parse(key))?.Part).OfType<JobPart>();
        Assert.Equal([JobPart.Claim, JobPart.Outcome], parts);
        Assert.Equal(1, (await server.ViewAsync("a.png")).Version);
    }

    [Fact]
    public async Task Erase_InARegion_WaitsForTheCacheOfEveryEdge()
    {
        using var folder = new TemporaryDirectory();
        var (store, purges) = (new MemoryObjectStore(), new MemoryPurgeFeed { CutOff = ["b"] });
        await using var a = await StartEdgeAsync("a");
        await using var b = await StartEdgeAsync("b");
        await a.PutAsync("sellers/4/a.png", 1);
        Assert.Equal(1, (await b.ViewAsync("sellers/4/a.png")).Version);
        await Wait.UntilAsync(() => store.Keys.Any(IsSharedEntry), "the result is in the shared cache");

        var cutOff = await EraseAsync(a, Seller);
        Assert.Equal(202, cutOff.Status);
        Assert.NotEmpty(b.Get<ImageCache>().GetTenants());
        purges.CutOff = [];
        await Wait.UntilAsync(async () => (await EraseAsync(a, Seller)).Status == 200, "the erasure is complete");

        Assert.Empty(b.Get<ImageCache>().GetTenants());
        Assert.DoesNotContain(store.Keys, IsSharedEntry);

        static bool IsSharedEntry(string key) => key.StartsWith("pictures/", StringComparison.Ordinal);

        Task<OriginalsServer> StartEdgeAsync(string name)
        {
            var feed = OriginalsServer.CreateFeed();
            feed.LiveEdges = 2;
            return OriginalsServer.StartAsync(
                feed,
                services => services.AddSingleton<IObjectStore>(store).AddSingleton<IPurgeFeed>(purges)
                    .AddSingleton<IOriginalsFeed>(new Management(purges))
                    .AddSingleton(new IdentityReader(name, IdentityRole.Edge)),
                ("Pictures:Cache:Folder", folder[name]), ("Pictures:Cache:SharedKeep", "1.00:00:00"),
                ("Pictures:Cache:FreeBytesMin", "0"), ("Identity:Pause", "00:00:00.100"));
        }
    }

    // Image 1 is in the trash, 2 has a job, and 3 had a job before it was moved into the folder.
    private static async Task<string[]> FillAsync(OriginalsServer server, string folder)
    {
        await server.PutAsync(folder + "a.png", 1);
        await server.PutAsync(folder + "a.png", 2);
        await server.PutAsync("incoming.png", 3);
        string[] jobs = [await RunJobAsync(server, folder + "a.png"), await RunJobAsync(server, "incoming.png")];
        var move = JsonContent.Create(new { source = "original:///incoming.png", path = folder + "b/c.png" });
        Assert.Equal(201, (await server.SendAsync("POST", "/v1/originals:move", move)).Status);
        Assert.Equal(6, FindImages(server, 1, 2, 3).Count());
        return jobs;
    }

    private static async Task<string> RunJobAsync(OriginalsServer server, string path, string? mark = null)
    {
        var ticket = await SubmitAsync(server, path, mark);
        await server.Keys.Server.ClaimAsync(ticket);
        await server.Keys.Server.EndAsync(ticket);
        return $"/v1/jobs/{ticket.Id}";
    }

    private static async Task<Ticket> SubmitAsync(OriginalsServer server, string path, string? mark = null)
    {
        var (source, transform) = ("original:///" + path, "width=1&format=webp");
        var job = mark is null
            ? JsonContent.Create(new { source, transform })
            : JsonContent.Create(
                new { source, transform = transform + "&watermark=upload", watermarkSource = "original:///" + mark });
        Assert.Equal("202", (await server.SendAsync("POST", "/v1/jobs", job)).Outcome);
        return await server.Keys.Server.Queue.TakeAsync();
    }

    private static Task<ImageReply> EraseAsync(OriginalsServer server, object request) =>
        server.SendAsync("POST", "/v1/originals:erase", JsonContent.Create(request));

    private static Task<ImageReply> UploadAsync(OriginalsServer server, string url) =>
        server.SendAnonymouslyAsync("PUT", url, OriginalsServer.Image(1));

    private static IEnumerable<string> FindImages(OriginalsServer server, params int[] widths) =>
        from key in server.Store.Keys
        let bytes = server.Store.Bytes(ObjectKey.Parse(key)) ?? []
        where widths.Any(width => bytes.SequenceEqual(FakeImages.Png(width, bytes: 200)))
        select key;

    private sealed class Management(MemoryPurgeFeed feed) : IOriginalsFeed
    {
        public ValueTask<int> PurgeAsync(
            IdentityReader reader, IReadOnlyList<OriginalPurge> purges, CancellationToken cancellationToken)
        {
            foreach (var purge in purges) feed.Add(PurgeScope.Create(purge.Tenant, purge.Source, purge.Tag));
            return new(purges.Count);
        }

        public ValueTask<bool> IsErasedAsync(
            IdentityReader reader, string tenant, CancellationToken cancellationToken) => new(false);
    }
}
