using Millrace.Core.Jobs;
using Millrace.Edge.Erasure;
using Millrace.Edge.Tasks;
using Millrace.Edge.Tests.Originals;
using Millrace.Originals;
using static Millrace.Edge.Tests.Erasure.ErasureSteps;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>Tests how much work erasures do, and what they leave in the store.</summary>
public sealed class SharedWorkTests : IAsyncLifetime
{
    private ErasureEdge _edge = null!;

    private OriginalsServer Server => _edge.Server;

    public async ValueTask InitializeAsync() => _edge = await ErasureEdge.StartAsync();

    public ValueTask DisposeAsync() => _edge.DisposeAsync();

    [Fact]
    public async Task Erasures_ThatWaitTogether_ShareOnePassAndOneRewrite()
    {
        List<ErasureId> ids = [];
        for (var seller = 1; seller <= 5; seller++)
        {
            await _edge.UploadAsync($"{seller}/a.png", seller, "name");
            await Server.RunJobAsync($"{seller}/a.png");
            ids.Add(await _edge.AcceptAsync($"{seller}/"));
        }

        // The erased jobs come after two pages of others.
        const int others = 2 * SearchStage.PageSize;
        var later = _edge.Time.GetUtcNow().AddMinutes(1);
        for (var count = 0; count < others; count++)
            Server.Store.Set(JobKeys.Source(KeyServer.Tenant, Guid.CreateVersion7(later)), [1]);
        var gets = Server.Store.Gets;

        await _edge.RunOnceAsync();

        var results = await Task.WhenAll(ids.Select(id => Server.Get<ErasureRecords>().ReadResultAsync(id, Cancel)));
        Assert.All(results, result => Assert.Equal(new(1, 0, Jobs: 1, Events: 1, 0, Complete: true), result));

        // A job without a record needs two reads.
        Assert.InRange(Server.Store.Gets - gets, 2 * others, 3 * others);
        Assert.Equal(1, _edge.Store.Scrubs);
    }

    [Fact]
    public async Task Requests_ForAnErasureThatHasNotBegun_JoinItAndDoNoWork()
    {
        await Server.PutAsync(Seller + "a.png", 1);
        var id = await _edge.AcceptAsync(Seller);
        var keys = Server.Store.Keys;

        var replies = await Task.WhenAll(Server.AskAsync(), Server.AskAsync(cursor: id.Cursor));

        Assert.All(replies, reply => Assert.Equal(id.Cursor, reply.GetCursor()));
        Assert.All(replies, reply => Assert.NotEmpty(reply.GetWaitingFor()));
        Assert.Equal(keys, Server.Store.Keys);
    }

    [Fact]
    public async Task Erasure_OfMoreThanOneBatch_KeepsItsProgress()
    {
        var library = Server.Get<OriginalLibraries>().All[0];
        await Task.WhenAll(Enumerable.Range(0, 501).Select(number => library.PutAsync(
            KeyServer.Tenant, new($"{Seller}{number}", new byte[1], "png", "image/png", 1, 1), new(), Cancel)));
        var id = await _edge.AcceptAsync(Seller);

        await _edge.RunOnceAsync();
        var status = await Server.Get<ErasureRecords>().FindAsync(id, Cancel);

        Assert.Contains("500", status!.WaitingFor, StringComparison.Ordinal);
        Assert.Equal(501, (await _edge.FinishAsync(id)).Originals);
    }

    // Two edges can run the same task while they disagree about their shares.
    [Fact]
    public async Task Task_ThatRunsAgainAfterItsResult_KeepsNewFiles()
    {
        var id = await _edge.AcceptAsync(Seller);
        await _edge.FinishAsync(id);
        await Server.PutAsync(Seller + "a.png", 1);

        await Server.Get<TaskList>().AddAsync(new ErasureState { Id = id, Selected = Seller }.ToTask(), Cancel);
        await _edge.RunOnceAsync();

        Assert.Equal(1, (await Server.ViewAsync(Seller + "a.png")).Version);
    }

    [Fact]
    public async Task Result_InAVersionedBucket_SaysThatVersionsRemain()
    {
        _edge.Store.KeepsVersions = true;

        Assert.True((await _edge.FinishAsync(await _edge.AcceptAsync(Seller))).VersionsRemain);
    }

    [Fact]
    public async Task Erasure_AfterAWeekAndTheSweep_LeavesNoPathAndNoHash()
    {
        var hash = (await Server.PutAsync(Seller + "a.png", 1)).Json().GetProperty("sha256").GetString()!;
        await Server.PutAsync(Seller + "b.png", 2);
        await Server.MoveAsync(Seller + "b.png", "b.png");
        var id = await _edge.AcceptAsync(Seller);
        await _edge.FinishAsync(id);

        _edge.Time.Shift(ErasureHandler.ResultLifetime);
        await _edge.RunUntilAsync(
            async () => !await Server.Get<TaskList>().ListAsync(Cancel).AnyAsync(Cancel), "the result has expired");
        await Server.Get<OriginalLibraries>().All[0].ReleaseGarbageAsync(KeyServer.Tenant);

        Assert.Empty(await _edge.FindAsync(Seller));
        Assert.Empty(await _edge.FindAsync(hash));
        Assert.Equal("400 bad-parameter", (await Server.AskAsync(cursor: id.Cursor)).Outcome);
    }
}
