using Millrace.Core.Poison;
using Millrace.Queue.Rabbit.Poison;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class PoisonReplicaTests
{
    private readonly PoisonReplica _replica = new(new PoisonRules());
    private readonly PoisonEvent.Struck _struck = new(PoisonStrike.Create(1));

    private int Strikes => _replica.Known.GetHistory(_struck.Subject, _struck.Time).Active.Count;

    private List<PoisonEvent> Pending => [.. _replica.GetPending().Events.Select(pending => pending.Event)];

    [Fact]
    public void Add_BeforeAndAfterReadBack_CountsOnce()
    {
        var more = _replica.GetPending().More;
        var stored = _replica.AddAsync(_struck);
        Assert.Equal((1, false, true), (Strikes, stored.IsCompleted, more.IsCompleted));

        var read = _replica.BeginReading();
        _replica.MarkCaughtUp(_struck.Time);
        Assert.Equal(1, Strikes);
        read(_struck);

        Assert.Equal((1, true), (Strikes, stored.IsCompleted));
        Assert.Empty(_replica.GetPending().Events);
        Assert.False(_replica.GetPending().More.IsCompleted);
    }

    [Fact]
    public void CatchUp_WhenStreamLostEvents_RepublishesThemInOrderBeforeLocalEvents()
    {
        PoisonEvent[] lost = [_struck, Release(2), Strike(3)];
        var local = Strike(4);
        ReadStream(lost);
        _ = _replica.AddAsync(local);

        _replica.BeginReading();
        Assert.Equal(2, Strikes);
        Assert.Equal(3, _replica.MarkCaughtUp(_struck.Time));

        Assert.Equal([.. lost, local], Pending);
        Assert.Equal(2, Strikes);
    }

    [Fact]
    public void CatchUp_WhenAnotherProcessRestoredEvents_RepublishesOnlyTheRest()
    {
        ReadStream(_struck, Strike(2));

        ReadStream(_struck);

        Assert.Equal([Strike(2)], Pending);
    }

    [Fact]
    public void CatchUp_WhenLostStrikeWasReleased_DoesNotRestoreIt()
    {
        ReadStream(_struck);

        ReadStream(Release(2));

        Assert.Empty(Pending);
        Assert.Equal(0, Strikes);
    }

    [Fact]
    public void CatchUp_WhenLostEventHasExpired_DoesNotRestoreIt()
    {
        ReadStream(_struck);

        _replica.BeginReading();
        _replica.MarkCaughtUp(_struck.Time + new PoisonRules().EventLifetime);

        Assert.Empty(Pending);
    }

    [Fact]
    public void CatchUp_AfterReadingPartOfDamagedStreamRepeatedly_RestoresThatPartOnce()
    {
        _replica.BeginReading()(_struck);
        _replica.BeginReading()(_struck);

        Assert.Equal(1, ReadStream());
    }

    [Fact]
    public void CatchUp_WhenStreamIsLostTwice_RestoresItTwice()
    {
        ReadStream(_struck);
        var read = _replica.BeginReading();
        _replica.MarkCaughtUp(_struck.Time);
        read(_struck);
        Assert.Empty(Pending);

        Assert.Equal(1, ReadStream());
    }

    [Fact]
    public void CatchUp_OverHistoryLimit_RestoresLatestEvents()
    {
        ReadStream([.. Enumerable.Range(1, PoisonReplica.HistoryMax + 1).Select(Release)]);

        Assert.Equal(PoisonReplica.HistoryMax, ReadStream());
        Assert.Equal(Release(2), Pending[0]);
    }

    [Fact]
    public void Known_AfterReadBack_FollowsLogOrder()
    {
        var read = _replica.BeginReading();
        _replica.MarkCaughtUp(_struck.Time);
        _ = _replica.AddAsync(_struck);

        read(new PoisonEvent.Released(PoisonStrike.Create(2).Id, _struck.Subject, "operator", _struck.Time));
        read(_struck);

        Assert.Equal(1, Strikes);
    }

    [Fact]
    public void Read_FromSupersededReader_IsIgnored()
    {
        var earlier = _replica.BeginReading();
        _replica.BeginReading();

        earlier(_struck);

        Assert.Equal(0, Strikes);
    }

    [Fact]
    public async Task Add_InvalidEvent_ThrowsAndIsNotQueued()
    {
        var unreadable = new PoisonEvent.Struck(_struck.Strike with { Tenant = "" });

        await Assert.ThrowsAsync<ArgumentException>(() => _replica.AddAsync(unreadable));

        Assert.Empty(_replica.GetPending().Events);
    }

    [Fact]
    public async Task Add_OverPendingLimit_ThrowsButCountsLocally()
    {
        for (var i = 0; i < PoisonReplica.PendingMax; i++)
            _ = _replica.AddAsync(new PoisonEvent.Struck(PoisonStrike.Create(i + 2)));

        await Assert.ThrowsAsync<IOException>(() => _replica.AddAsync(_struck));

        Assert.Equal((1, PoisonReplica.PendingMax), (Strikes, _replica.GetPending().Events.Count));
    }

    private PoisonEvent.Struck Strike(int number) => new(_struck.Strike with { Id = PoisonStrike.Create(number).Id });

    private PoisonEvent.Released Release(int number) =>
        new(PoisonStrike.Create(number).Id, _struck.Subject, "operator", _struck.Time);

    private int ReadStream(params PoisonEvent[] events)
    {
        var read = _replica.BeginReading();
        foreach (var happened in events) read(happened);
        return _replica.MarkCaughtUp(_struck.Time);
    }
}
