using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Tests.Admission.State;

public sealed class TenantSlotsTests
{
    private static readonly AdmissionLimits Limits = new(RequestsMax: 8, BytesMax: 1_000, Lanes: 2);
    private static readonly TimeSpan LongDeadline = TimeSpan.FromSeconds(30);

    private readonly TenantSlots _slots = new(Limits);

    [Fact]
    public void Arrive_WhenOneTenantFillsEdge_ShedsItsNewestSlot()
    {
        var hog = Fill("hog", 8);

        var small = _slots.Arrive(CreateRequest("small"), TimeSpan.Zero);

        Assert.Equal(AdmissionVerdict.Admitted, small.Verdict);
        Assert.Same(hog[^1], Assert.Single(small.Shed!));
        Assert.True(hog[^1].IsShed);
        Assert.Equal(AdmissionVerdict.RequestsFull, _slots.Arrive(CreateRequest("hog"), TimeSpan.Zero).Verdict);
    }

    [Fact]
    public void Arrive_UntilQuotasAreMet_ShedsFromTenantFurthestAboveQuota()
    {
        Fill("hog", 6);
        Fill("other", 2);

        for (var i = 0; i < 2; i++) Assert.NotNull(_slots.Arrive(CreateRequest("third"), TimeSpan.Zero).Place);

        // With eight slots and three tenants, each tenant's quota is two and two thirds.
        Assert.Equal(AdmissionVerdict.RequestsFull, _slots.Arrive(CreateRequest("third"), TimeSpan.Zero).Verdict);
        Assert.Equal(AdmissionVerdict.RequestsFull, _slots.Arrive(CreateRequest("hog"), TimeSpan.Zero).Verdict);
        Assert.Equal(4, _slots.InFlight("hog", Lane.Interactive));
        Assert.Equal(2, _slots.InFlight("other", Lane.Interactive));
        Assert.Equal(2, _slots.InFlight("third", Lane.Interactive));
    }

    [Fact]
    public void Arrive_WithHigherWeight_GetsLargerQuota()
    {
        Fill("hog", 8);

        var admitted = 0;
        while (_slots.Arrive(CreateRequest("large") with { Weight = 3 }, TimeSpan.Zero).Place is not null) admitted++;

        Assert.Equal(6, admitted);
    }

    [Fact]
    public void Arrive_WhenNoSlotCanBeShed_IsRejected()
    {
        foreach (var place in Fill("hog", 8)) Assert.True(_slots.Pin(place));

        var step = _slots.Arrive(CreateRequest("small"), TimeSpan.Zero);

        Assert.Equal(AdmissionVerdict.RequestsFull, step.Verdict);
        Assert.Null(step.Place);
    }

    [Fact]
    public void Arrive_WhenBusiestTenantsSlotsArePinned_ShedsFromNextTenant()
    {
        foreach (var place in Fill("settled", 5)) Assert.True(_slots.Pin(place));
        var other = Fill("other", 3);

        var step = _slots.Arrive(CreateRequest("small"), TimeSpan.Zero);

        Assert.Equal(AdmissionVerdict.Admitted, step.Verdict);
        Assert.Same(other[^1], Assert.Single(step.Shed!));
    }

    [Fact]
    public void Arrive_WhenSheddingWouldNotFreeEnough_ShedsNothing()
    {
        var hog = Fill("hog", 2, bytes: 300);
        Fill("other", 1, bytes: 400);

        var step = _slots.Arrive(CreateRequest("small") with { Bytes = 800 }, TimeSpan.Zero);

        Assert.Equal(AdmissionVerdict.BytesFull, step.Verdict);
        Assert.All(hog, place => Assert.False(place.IsShed));
        Assert.Equal(3, _slots.State.InFlight);
        Assert.Equal(1_000, _slots.State.BytesHeld);
    }

    [Fact]
    public void Arrive_WhenWaitWouldBeTooLong_ShedsAsManySlotsAsNeeded()
    {
        var taught = Fill("hog", 1)[0];
        _slots.Finish(taught, TimeSpan.Zero, TimeSpan.FromSeconds(20));
        Fill("hog", 4);

        var step = _slots.Arrive(CreateRequest("small") with { Deadline = TimeSpan.FromSeconds(20) }, TimeSpan.Zero);

        Assert.Equal(AdmissionVerdict.Admitted, step.Verdict);
        Assert.Equal(2, step.Shed!.Count);
    }

    [Fact]
    public void Arrive_WhileAnotherTenantFloodsEdge_IsNeverRejected()
    {
        var random = new Random(7);
        var held = new List<AdmissionSlot>();
        AdmissionSlot? small = null;
        for (var i = 0; i < 10_000; i++)
        {
            var now = TimeSpan.FromMilliseconds(i);
            for (var j = 0; j < 10; j++)
            {
                if (_slots.Arrive(CreateRequest("hog"), now).Place is { } place) held.Add(place);
            }
            if (small is not null && random.Next(8) == 0) small = _slots.Finish(small, now, default) ? null : small;
            if (small is null)
            {
                small = _slots.Arrive(CreateRequest("small"), now).Place;
                Assert.NotNull(small);
            }
            held.RemoveAll(place => place.IsShed);
            Assert.False(small.IsShed);
            if (random.Next(4) == 0) _slots.Finish(Take(held, random), now, default);
        }
    }

    [Fact]
    public void Arrive_WhenTenantsLaneIsFull_RejectsOnlyThatTenantAndLane()
    {
        for (var i = 0; i < 3; i++)
            Assert.NotNull(_slots.Arrive(CreateRequest("a") with { LaneMax = 3 }, TimeSpan.Zero).Place);

        var more = _slots.Arrive(CreateRequest("a") with { LaneMax = 3 }, TimeSpan.Zero);
        var heavy = _slots.Arrive(CreateRequest("a") with { LaneMax = 3, Lane = Lane.Heavy }, TimeSpan.Zero);
        var other = _slots.Arrive(CreateRequest("b") with { LaneMax = 3 }, TimeSpan.Zero);

        Assert.Equal((AdmissionVerdict.LaneFull, TimeSpan.FromSeconds(1)), (more.Verdict, more.RetryAfter));
        Assert.NotNull(heavy.Place);
        Assert.NotNull(other.Place);
        Assert.Equal(5, _slots.State.InFlight);
    }

    [Fact]
    public void SwitchLane_WhenTargetLaneIsFull_KeepsCurrentLane()
    {
        var place = _slots.Arrive(CreateRequest("a"), TimeSpan.Zero).Place!;
        _slots.Arrive(CreateRequest("a") with { Lane = Lane.Heavy }, TimeSpan.Zero);

        var refused = TenantSlots.SwitchLane(place, Lane.Heavy, 1);
        var taken = TenantSlots.SwitchLane(place, Lane.Heavy, 2);

        Assert.Equal((AdmissionVerdict.LaneFull, AdmissionVerdict.Admitted), (refused, taken));
        Assert.Equal(0, _slots.InFlight("a", Lane.Interactive));
        Assert.Equal(2, _slots.InFlight("a", Lane.Heavy));
    }

    [Fact]
    public void TakeToken_WithManyTenants_EvictsTenantsWithFullBuckets()
    {
        var share = new TenantQuota(10, 10, 1, 1);
        for (var i = 0; i < 1_000; i++) _slots.TakeToken($"t{i}", share, TimeSpan.Zero);
        Assert.Equal(1_000, _slots.Tenants);

        for (var i = 0; i < 400; i++) _slots.TakeToken("t0", share, TimeSpan.FromSeconds(1 + i));

        Assert.Equal(1, _slots.Tenants);
    }

    [Fact]
    public void TakeToken_BeyondIdleLimit_EvictsTenantWhoseBucketRefillsFirst()
    {
        var places = new TenantSlots(Limits, idleMax: 10);
        for (var i = 0; i < 100; i++)
        {
            places.TakeToken(
                $"t{i}", new TenantQuota(0.001, 1, 1, 1), TimeSpan.FromSeconds(i));
        }

        Assert.Equal(10, places.Tenants);
        Assert.False(places.TakeToken("t99", new TenantQuota(0.001, 1, 1, 1), TimeSpan.FromSeconds(100)).IsTaken);
        Assert.True(places.TakeToken("t0", new TenantQuota(0.001, 1, 1, 1), TimeSpan.FromSeconds(100)).IsTaken);
    }

    private List<AdmissionSlot> Fill(string tenant, int places, long bytes = 1) =>
        [.. Enumerable.Range(0, places).Select(_ =>
            _slots.Arrive(CreateRequest(tenant) with { Bytes = bytes }, TimeSpan.Zero).Place!)];

    private static AdmissionSlot Take(List<AdmissionSlot> held, Random random)
    {
        var place = held[random.Next(held.Count)];
        held.Remove(place);
        return place;
    }

    private static AdmissionRequest CreateRequest(string tenant) =>
        new(tenant, 1, Lane.Interactive, null, 1, LongDeadline);
}
