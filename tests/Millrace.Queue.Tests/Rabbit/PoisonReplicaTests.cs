using Millrace.Core.Poison;
using Millrace.Queue.Rabbit.Poison;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class PoisonReplicaTests
{
    private readonly PoisonReplica _replica = new(new PoisonRules());
    private readonly PoisonEvent.Struck _struck = new(PoisonStrike.Create(1));

    private int Strikes => _replica.Known.CountStrikes(_struck.Subject, _struck.Time);

    [Fact]
    public void Add_BeforeAndAfterReadBack_CountsOnce()
    {
        var more = _replica.GetPending().More;
        var stored = _replica.AddAsync(_struck);
        Assert.Equal((1, false, true), (Strikes, stored.IsCompleted, more.IsCompleted));

        var read = _replica.BeginReading();
        _replica.MarkCaughtUp();
        Assert.Equal(1, Strikes);
        read(_struck);

        Assert.Equal((1, true), (Strikes, stored.IsCompleted));
        Assert.Empty(_replica.GetPending().Events);
        Assert.False(_replica.GetPending().More.IsCompleted);
    }

    [Fact]
    public void Known_WhileLogIsReread_KeepsOldStateUntilCaughtUp()
    {
        _replica.BeginReading()(_struck);
        _replica.MarkCaughtUp();

        _replica.BeginReading()(new PoisonEvent.Struck(PoisonStrike.Create(2)));
        Assert.Equal(1, Strikes);

        _replica.MarkCaughtUp();
        Assert.Equal(0, Strikes);
    }

    [Fact]
    public void Known_AfterReadBack_FollowsLogOrder()
    {
        var read = _replica.BeginReading();
        _replica.MarkCaughtUp();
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
}
