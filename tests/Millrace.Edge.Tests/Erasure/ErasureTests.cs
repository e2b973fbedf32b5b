using System.Text;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Tests.Originals;
using Millrace.Originals;
using Millrace.Testing;
using static Millrace.Edge.Tests.Erasure.ErasureSteps;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>Tests the erasure of originals and of jobs. The width of a test image identifies its bytes.</summary>
public sealed class ErasureTests
{
    [Fact]
    public async Task Erase_OfAFolder_RemovesItsFilesAndJobsAndNothingElse()
    {
        await using var server = await OriginalsServer.StartAsync();
        var erasedJobs = await server.FillAsync("sellers/4/");
        await server.PutAsync("sellers/4/shared.png", 5);
        await server.PutAsync("sellers/42/shared.png", 5);
        var keptJob = await server.RunJobAsync("sellers/42/shared.png");

        var counted = await server.EraseAsync(dryRun: true);
        Assert.Equal(200, (await server.ViewAsync("sellers/4/a.png")).Status);
        var erased = await server.EraseAsync();

        const string counts = """{"originals":3,"trashEntries":1,"jobs":2,"events":0,"uploads":0,"complete":true}""";
        Assert.Equal((counts, counts), (counted.GetRawText(), erased.GetRawText()));
        Assert.Empty(server.FindImages(1, 2, 3));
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
        var job = await server.RunJobAsync("card.png", "sellers/4/mark.png");

        await server.EraseAsync();

        Assert.Equal(status, (await server.SendAsync("GET", job + "/result")).Status);
        Assert.Equal(status == 200, server.FindImages(7).Any());
    }

    [Fact]
    public async Task Erase_KeepsTheJobOfACopyInTheTrash()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("sellers/4/a.png", 1);
        await server.PutAsync("sellers/42/a.png", 1);
        var job = await server.RunJobAsync("sellers/42/a.png");
        await server.PutAsync("sellers/42/a.png", 2);

        await server.EraseAsync();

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
    public async Task Erase_OfAPath_DisablesOnlyItsEarlierUploadUrls()
    {
        await using var server = await OriginalsServer.StartAsync();
        var earlier = await server.SignAsync(new { path = "cafe\u0301/a.png" });
        var other = await server.SignAsync(new { path = "caf\u00E9/a.png.png" });

        await server.EraseAsync("caf\u00E9/a.png");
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

        var erased = await server.EraseAsync();

        Assert.Equal(1, erased.GetProperty("uploads").GetInt32());
        Assert.DoesNotContain(server.Store.Keys, key => server.Store.Bytes(ObjectKey.Parse(key))?.Length == 500);
        Assert.Equal(403, (await upload.PatchAsync(500, image[500..])).Status);
        Assert.Equal(404, (await upload.SendAsync("HEAD")).Status);
    }

    [Fact]
    public async Task Erase_RemovesTheTemporaryUploadsOfTheSameFile()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("sellers/4/a.png", 1);
        foreach (var width in (int[])[1, 2])
        {
            var upload = new ByteArrayContent(FakeImages.Png(width, bytes: 200));
            Assert.Equal(201, (await server.SendAsync("POST", "/v1/uploads", upload)).Status);
        }

        var counted = await server.EraseAsync(dryRun: true);
        Assert.Equal(2, server.FindImages(1).Count());
        var erased = await server.EraseAsync();

        Assert.Equal((1, 1), (counted.GetProperty("uploads").GetInt32(), erased.GetProperty("uploads").GetInt32()));
        Assert.Empty(server.FindImages(1));
        Assert.Single(server.FindImages(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Erase_DuringAnUploadOrCopyWithAKey_RejectsIt(bool isCopy)
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("card.png", 2);
        server.Store.OnPut = async key =>
        {
            if (!$"{key}".StartsWith(OriginalKeys.Changes, StringComparison.Ordinal)) return;
            server.Store.OnPut = null;
            await server.EraseAsync();
        };

        Assert.Equal("409 path-erased", (await StoreAsync()).Outcome);
        Assert.Equal(404, (await server.ViewAsync("sellers/4/a.png")).Status);
        Assert.Equal(201, (await StoreAsync()).Status);

        Task<ImageReply> StoreAsync() => isCopy
            ? server.SendAsync(
                "POST", "/v1/originals:copy",
                JsonContent.Create(new { source = "original:///card.png", path = "sellers/4/a.png" }))
            : server.SendAsync(
                "PUT", "/v1/originals/sellers/4/a.png", new ByteArrayContent(FakeImages.Png(1, bytes: 200)));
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

        var first = await server.AskAsync();
        resumed.SetResult();

        Assert.Equal((erasure, upload), (first.Status, (await uploading).Status));
        if (first.Status != 200) await server.EraseAsync(cursor: first.GetCursor());
        Assert.Empty(server.FindImages(1));
    }

    [Theory]
    [InlineData("sellers/4/a.png", null)]
    [InlineData("incoming.png", null)]
    [InlineData("card.png", "sellers/4/a.png")]
    public async Task Erase_WhileAJobIsBeingSubmitted_RejectsTheJob(string source, string? mark)
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("card.png", 2);
        await server.PutAsync(mark ?? source, 1);
        server.Store.OnPut = async key =>
        {
            if (JobObject.Parse(key)?.Part != JobPart.Source) return;
            if (source == "incoming.png") await server.MoveAsync(source, "sellers/4/a.png");
            await server.EraseAsync();
        };

        Assert.Equal("404 source-not-found", (await server.PostJobAsync(source, mark)).Outcome);
        Assert.Empty(server.FindImages(1));
    }

    [Fact]
    public async Task EraseJob_ThatAWorkerHasStarted_IsCompleteAfterItsResultsAreGone()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync("a.png", 1);
        var ticket = await server.SubmitAsync("a.png");
        await server.Keys.Server.ClaimAsync(ticket);
        var erase = $"/v1/jobs/{ticket.Id}:erase";

        var running = await server.SendAsync("POST", erase);
        await server.Keys.Server.EndAsync(ticket);
        await Wait.UntilAsync(
            () => server.Store.Bytes(JobKeys.Record(KeyServer.Tenant, ticket.Id)) is null, "the job is erased");
        await Wait.UntilAsync(async () => (await server.SendAsync("POST", erase)).Status == 200, "it is complete");

        Assert.Equal((202, 200), (running.Status, (await server.SendAsync("POST", erase)).Status));
        Assert.Equal(404, (await server.SendAsync("GET", $"/v1/jobs/{ticket.Id}")).Status);
        var parts = server.Store.Keys.Select(key => JobObject.Parse(ObjectKey.Parse(key))?.Part).OfType<JobPart>();
        Assert.Equal([JobPart.Claim, JobPart.Outcome], parts);
        Assert.Equal(1, (await server.ViewAsync("a.png")).Version);
    }

    [Fact]
    public async Task Erase_OfAWatermark_RemovesOnlyTheCachedImagesThatShowIt()
    {
        using var folder = new TemporaryDirectory();
        await using var server = await OriginalsServer.StartAsync(
            null, null, ("Pictures:Cache:Folder", folder["cache"]), ("Pictures:Cache:FreeBytesMin", "0"),
            ("Pictures:Cache:SharedKeep", "1.00:00:00"));
        await server.PutAsync("card.png", 1);
        // The last watermark has more folders than a cached image can have tags.
        string[] marks = [Seller + "replaced.png", "moved.png", "logo.png", Seller + "a/b/c/d/e/f/g/h/deep.png"];
        foreach (var (index, mark) in marks.Index())
        {
            await server.PutAsync(mark, 7 + index);
            Assert.Equal(200, (await server.ViewCardAsync("card.png", mark)).Status);
        }
        await server.PutAsync(marks[0], 2);
        await server.SendAsync("POST", "/v1/originals:empty-trash", JsonContent.Create(new { prefix = Seller }));
        await server.MoveAsync(marks[1], Seller + "moved.png");
        await server.Get<OriginalLibraries>().All[0].ReleaseGarbageAsync(KeyServer.Tenant);
        await server.Get<ImageCache>().FlushAsync();
        await Wait.UntilAsync(() => FindCards().Count == 8, "the disk and the shared cache have the cards");
        Assert.Equal(0, await server.Get<ImageCache>().PurgeAsync(KeyServer.Tenant, source: null, "unrelated"));

        await server.EraseAsync();

        Assert.Equal(["9", "9"], FindCards());

        List<string> FindCards() =>
        [
            .. Directory.EnumerateFiles(folder["cache"], "*", SearchOption.AllDirectories).Select(File.ReadAllBytes)
                .Concat(server.Store.Keys.Select(key => server.Store.Bytes(ObjectKey.Parse(key)) ?? []))
                .Select(bytes => Encoding.Latin1.GetString(bytes).Split("\"watermark\":"))
                .Where(parts => parts.Length == 2).Select(parts => parts[1][..1]),
        ];
    }

    [Fact]
    public async Task Erase_KeepsTheGarbageOfOtherFilesForARunningBackup()
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.FillAsync();
        await server.PutAsync("old.png", 5);
        await server.MoveAsync("old.png", "new.png");
        await server.PutAsync(Seller + "gone.png", 6);
        await server.MoveAsync(Seller + "gone.png", "kept.png");

        await server.EraseAsync();

        Assert.Empty(server.FindImages(1, 2, 3));
        Assert.Equal((2, 1), (server.FindImages(5).Count(), server.FindImages(6).Count()));
    }

    private static Task<ImageReply> UploadAsync(OriginalsServer server, string url) =>
        server.SendAnonymouslyAsync("PUT", url, OriginalsServer.Image(1));
}
