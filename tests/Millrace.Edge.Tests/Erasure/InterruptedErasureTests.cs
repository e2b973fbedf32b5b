using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Erasure;
using Millrace.Edge.Originals;
using Millrace.Edge.Tasks;
using Millrace.Edge.Tests.Originals;
using Millrace.Originals;
using static Millrace.Edge.Tests.Erasure.ErasureSteps;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>Kills an erasure at each of its store calls. Other work happens before a restart continues it.</summary>
public sealed class InterruptedErasureTests
{
    private const string Private = "private-context";

    [Fact]
    public Task Erasure_InterruptedAtAnyCall_LeavesNoTrace() => InterruptEverywhereAsync(seed: 1);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public Task Erasure_InterruptedAtAnyCallBesideOtherWork_LeavesNoTrace(int seed) => InterruptEverywhereAsync(seed);

    // The folder's erasure finds no file, because the path's has removed it. Only the latter's journal knows of it.
    [Fact]
    public async Task ErasureOfAFolder_AfterThatOfAPathWasInterrupted_RemovesItsCachedImagesAndJobs()
    {
        await using var edge = await ErasureEdge.StartAsync();
        await edge.Server.PutAsync("incoming.png", 1);
        await edge.Server.RunJobAsync("incoming.png");
        await edge.Server.MoveAsync("incoming.png", Seller + "a.png");
        await edge.CacheAsync(Seller + "a.png", 1);
        var id = ErasureId.ForOriginals(KeyServer.Tenant, new() { Path = Seller + "a.png" }, Guid.Empty);
        await edge.Server.Get<ErasureRecords>().WriteStatusAsync(id, new(Seller + "a.png", true, ""), Cancel);
        await RemoveAsync(edge, Seller + "a.png");

        await edge.FinishAsync(await edge.AcceptAsync(Seller));

        Assert.Empty(await edge.FindResultsAsync(1));
        Assert.Empty(edge.Server.FindImages(1));
    }

    // That happens if an edge stops during a run, or if two edges run the same task.
    [Fact]
    public async Task Erasure_WhoseProgressIsNotStored_StillCountsEverything()
    {
        await using var edge = await ErasureEdge.StartAsync();
        await edge.UploadAsync(Seller + "a.png", 1, Private);
        var id = await edge.AcceptAsync(Seller);
        var list = edge.Server.Get<TaskList>();
        var task = await list.ListAsync(Cancel).SingleAsync(each => each.Kind == TaskKinds.Erasure, Cancel);
        var handler = edge.Server.Get<IEnumerable<ITaskHandler>>().OfType<ErasureHandler>().Single();
        edge.Store.IsBackedUp = true;
        await handler.RunAsync([(await list.ReadAsync(task, Cancel))!], Cancel);
        edge.Store.IsBackedUp = false;

        var result = await edge.FinishAsync(id);

        Assert.Equal((1, 1), (result.Originals, result.Events));
    }

    [Fact]
    public async Task Erasure_InterruptedAtAnyCall_CountsEachItemOnce()
    {
        var wasInterrupted = true;
        for (var call = 1; wasInterrupted; call++)
        {
            await using var edge = await ErasureEdge.StartAsync();
            await edge.UploadAsync(Seller + "event.png", 4, Private);
            await edge.Server.FillAsync();
            var upload = UploadId.Create(edge.Time.GetUtcNow(), OriginalRequest.Hash("url"), length: 9);
            var uploads = edge.Server.Get<OriginalLibraries>().All[0].Unfinished;
            await uploads.TryCreateAsync(KeyServer.Tenant, upload, new(Seller + "part.png", ""), null);
            var id = await edge.AcceptAsync(Seller);
            edge.Store.Interrupt(call);
            var failure = await Record.ExceptionAsync(edge.RunOnceAsync);
            wasInterrupted = edge.Store.HasFailed;
            Assert.Equal(wasInterrupted, failure is ObjectStoreException);
            edge.Store.Heal();

            var result = await edge.FinishAsync(id);

            Assert.Equal((call, new ErasureDto(3, 1, 2, 1, 1, Complete: true)), (call, result));
        }
    }

    /// <summary>Does what an erasure has done when it is killed before its purge.</summary>
    internal static async Task RemoveAsync(ErasureEdge edge, string selected)
    {
        var (library, selection) = (edge.Server.Get<OriginalLibraries>().All[0], new OriginalSelection(selected));
        var journal = new ErasureJournal(library, KeyServer.Tenant, selection.Hash);
        var files = await selection.ListAsync(library, KeyServer.Tenant, Cancel).ToListAsync(Cancel);
        Assert.NotEqual(0, await journal.RemoveAsync(await journal.OpenBatchAsync(files, Cancel), Cancel));
    }

    private static async Task InterruptEverywhereAsync(int seed)
    {
        var random = new Random(seed);
        var call = 1;
        while (await InterruptAsync(call, random)) call++;
        Assert.InRange(call, 50, 400);
    }

    // Returns false if the erasure has fewer calls.
    private static async Task<bool> InterruptAsync(int call, Random random)
    {
        await using var edge = await ErasureEdge.StartAsync();
        var work = await FillAsync(edge);
        ErasureId? id = null;
        edge.Store.Interrupt(call);
        var failure = await Record.ExceptionAsync(async () =>
        {
            id = await edge.AcceptAsync(Seller);
            await edge.RunOnceAsync();
        });
        var wasInterrupted = edge.Store.HasFailed;
        Assert.True(wasInterrupted ? failure is ObjectStoreException : failure is null, $"Call {call}: {failure}");
        edge.Store.Heal();
        id ??= await edge.AcceptAsync(Seller);
        random.Shuffle(work);
        foreach (var act in work.Take(3)) await act();

        await edge.FinishAsync(id);

        await CheckAsync(edge, $"Call {call}");
        return wasInterrupted;
    }

    // Returns what others can do during the erasure.
    private static async Task<Func<Task>[]> FillAsync(ErasureEdge edge)
    {
        var server = edge.Server;
        await edge.UploadAsync(Seller + "event.png", 4, Private);
        var webhooks = server.Get<WebhookObjects>();
        var key = server.Store.Keys.Single(each => each.StartsWith(WebhookKeys.Deliveries, StringComparison.Ordinal));
        var sending = (await webhooks.GetDeliveryAsync(ObjectKey.Parse(key), Cancel))!;
        await server.FillAsync();
        await edge.CacheAsync(Seller + "a.png", 2);
        await edge.UploadAsync("kept.png", 5, "kept-context");
        await server.RunJobAsync("kept.png");
        await edge.UploadAsync("late.png", 6, "late-context");
        var url = await server.SignAsync(
            new { path = Seller + "signed.png", webhook = "here", context = new { Private } });
        return
        [
            () => server.SendAnonymouslyAsync("PUT", url, OriginalsServer.Image(7)),
            () => server.MoveAsync("late.png", Seller + "late.png"),
            () => server.PostJobAsync(Seller + "a.png"),
            () => server.PostJobAsync("kept.png", mark: Seller + "b/c.png"),
            () => webhooks.PutAsync(sending with { State = DeliveryState.Delivered }, Cancel),
            () => server.ViewAsync(Seller + "b/c.png"),
        ];
    }

    private static async Task CheckAsync(ErasureEdge edge, string when)
    {
        var server = edge.Server;
        List<string> traces = [.. server.FindImages(1, 2, 3, 4, 7), .. await edge.FindAsync(Private)];
        foreach (var version in (int[])[2, 3]) traces.AddRange(await edge.FindResultsAsync(version));

        // A file that is moved into the folder during the erasure either stays or goes, with all that belongs to it.
        var statuses = await Task.WhenAll(server.ViewAsync("late.png"), server.ViewAsync(Seller + "late.png"));
        var hasStayed = statuses.Any(reply => reply.Status == 200);
        if (!hasStayed) traces.AddRange([.. server.FindImages(6), .. await edge.FindAsync("late-context")]);
        Assert.True(traces.Count == 0, $"{when} has left {string.Join(", ", traces)}.");
        Assert.Equal(5, (await server.ViewAsync("kept.png")).Version);
        Assert.Single(await edge.FindAsync("kept-context"));
        Assert.Single(server.Store.Keys, key => key.Contains(".result.", StringComparison.Ordinal));
    }
}
