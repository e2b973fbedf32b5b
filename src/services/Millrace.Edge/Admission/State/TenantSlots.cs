using Millrace.Core.Tickets;

namespace Millrace.Edge.Admission.State;

/// <summary>
/// Admission control for one edge. Enforces each tenant's own limits and the total capacity of the edge. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// While the edge has free capacity, every request within its tenant's limits is admitted. When the edge is full, each
/// tenant that holds a slot is entitled to a weighted fair share. A tenant above its fair share is rejected. A tenant
/// within its fair share takes the newest slot of the tenant that exceeds its share the most. A tenant with a single
/// slot is always within its share. Each method handles one event, and times are monotonic offsets from an arbitrary
/// origin.
/// </remarks>
/// <param name="idleMax">
/// Maximum number of tracked tenants that hold no slot, at least 1. Each tenant uses about 200 bytes.
/// </param>
public sealed class TenantSlots(AdmissionLimits limits, int idleMax = 200_000)
{
    /// <summary>
    /// The maximum number of slots to shed for one request. If that many would not be enough, none are shed.
    /// </summary>
    public const int ShedMax = 16;

    // A floating-point tolerance, so that usage exactly equal to the fair share counts as within the share.
    private const double Tolerance = 1 + 1e-9;

    private readonly ActiveTenants _loads = new(idleMax);
    private readonly SheddingHeap _order = new();
    private long _weights;

    /// <summary>The limits of the edge.</summary>
    public AdmissionLimits Limits { get; private set; } = limits;

    /// <summary>The total load of the edge.</summary>
    public AdmissionState State { get; private set; }

    /// <summary>The number of tracked tenants.</summary>
    public int Tenants => _loads.Count;

    /// <summary>Returns the number of a tenant's conversions in flight in a lane.</summary>
    public int InFlight(string tenant, Lane lane) => _loads.Find(tenant)?.GetInFlight(lane) ?? 0;

    /// <summary>Changes the limits. Requests in flight keep their slots, even if the limits are now lower.</summary>
    public void Resize(AdmissionLimits changed)
    {
        if (changed == Limits) return;
        Limits = changed;
        foreach (var load in _order.All.ToArray()) UpdateRank(load);
    }

    /// <summary>Applies the tenant's rate limit to a new request.</summary>
    /// <param name="share">The tenant's quota at this edge.</param>
    public RateStep TakeToken(string tenant, TenantQuota share, TimeSpan now)
    {
        var load = _loads.FindOrAdd(tenant);
        var step = load.Bucket.Take(share, now);
        load.Bucket = step.Bucket;
        _loads.EvictIdle(load, now);
        return step;
    }

    /// <summary>Attempts to acquire a slot for a request.</summary>
    public SlotStep Arrive(AdmissionRequest request, TimeSpan now)
    {
        var load = _loads.FindOrAdd(request.Tenant);
        var step = Arrive(load, request, now);
        _loads.EvictIdle(load, now);
        return step;
    }

    /// <summary>Reserves additional bytes for a request whose body is larger than its reservation.</summary>
    public SlotStep Grow(AdmissionSlot place, long bytes, TimeSpan now)
    {
        if (place.IsShed) return Shed(now);
        var need = new Demand(0, bytes, _weights, Limits.RequestsMax);
        var (step, shed) = AdmitOrShed(place.Load, need, () => State.Grow(Limits, now, bytes));
        if (step.Verdict != AdmissionVerdict.Admitted) return new(step.Verdict, step.RetryAfter, null, null);
        State = step.State;
        place.Load.Grow(place, bytes);
        UpdateRank(place.Load);
        return new(AdmissionVerdict.Admitted, TimeSpan.Zero, place, shed);
    }

    /// <summary>Releases a part of the bytes that a request has reserved.</summary>
    public void Shrink(AdmissionSlot place, long bytes)
    {
        if (place.IsShed) return;
        State = State.Shrink(bytes);
        place.Load.Grow(place, -bytes);
        UpdateRank(place.Load);
    }

    /// <summary>
    /// Moves a request to its final lane. If the move is rejected, the slot stays in its current lane.
    /// </summary>
    /// <param name="laneMax">Maximum number of the tenant's slots in the new lane, or null for no limit.</param>
    public static AdmissionVerdict SwitchLane(AdmissionSlot place, Lane lane, int? laneMax)
    {
        if (place.IsShed) return AdmissionVerdict.Shed;
        if (place.Lane == lane) return AdmissionVerdict.Admitted;
        if (place.Load.GetInFlight(lane) >= laneMax) return AdmissionVerdict.LaneFull;
        place.Load.CountLane(place.Lane, -1);
        place.Load.CountLane(lane, 1);
        place.Lane = lane;
        return AdmissionVerdict.Admitted;
    }

    /// <summary>
    /// Protects a slot from being shed, because the request's work is complete or can no longer be abandoned.
    /// </summary>
    /// <returns>False if the slot has already been shed.</returns>
    public bool Pin(AdmissionSlot place)
    {
        if (place.IsShed) return false;
        place.Load.Unlink(place);
        UpdateRank(place.Load);
        return true;
    }

    /// <summary>Releases the slot of a request that has ended, successfully or not. Call this once per slot.</summary>
    /// <param name="converted">The time spent in kernels, or zero if the request reached no kernel.</param>
    /// <returns>False if the slot has already been shed and given to another request.</returns>
    public bool Finish(AdmissionSlot place, TimeSpan now, TimeSpan converted)
    {
        if (place.IsShed) return false;
        State = State.Finish(now, place.Bytes, converted);
        RemoveSlot(place);
        _loads.EvictIdle(place.Load, now);
        return true;
    }

    private SlotStep Arrive(TenantLoad load, AdmissionRequest request, TimeSpan now)
    {
        if (load.GetInFlight(request.Lane) >= request.LaneMax)
            return new(AdmissionVerdict.LaneFull, AdmissionState.RetryAfterMin, null, null);
        var isFirst = load.InFlight == 0;
        if (isFirst) load.Weight = Math.Max(1, request.Weight);
        var need = new Demand(
            1, request.Bytes, _weights + (isFirst ? load.Weight : 0), GetEffectiveCapacity(request.Deadline));
        // After the limits were lowered, a tenant within its share needs to free only what its own request needs.
        var room = Limits with
        {
            RequestsMax = Math.Max(Limits.RequestsMax, State.InFlight),
            BytesMax = Math.Max(Limits.BytesMax, State.BytesHeld),
        };
        var (step, shed) = AdmitOrShed(load, need, () => State.Arrive(room, now, request.Bytes, request.Deadline));
        if (step.Verdict != AdmissionVerdict.Admitted) return new(step.Verdict, step.RetryAfter, null, null);
        State = step.State;
        var place = new AdmissionSlot(load, request);
        AddSlot(place);
        return new(AdmissionVerdict.Admitted, TimeSpan.Zero, place, shed);
    }

    // The inputs of a fair share calculation: the additional requests and bytes that a tenant needs, the total weight
    // of all active tenants including this one, and the effective request capacity of the edge.
    private readonly record struct Demand(int Requests, long Bytes, long Weights, double RequestsMax);

    // When conversions are slow, the effective capacity is lower for requests with a short deadline.
    private double GetEffectiveCapacity(TimeSpan deadline) => State.MeanConversion == TimeSpan.Zero
        ? Limits.RequestsMax
        : Math.Clamp(deadline / State.MeanConversion * Limits.Lanes, 1, Limits.RequestsMax);

    private (AdmissionStep Step, List<AdmissionSlot>? Shed) AdmitOrShed(
        TenantLoad load, Demand need, Func<AdmissionStep> ask)
    {
        var refused = ask();
        if (refused.Verdict == AdmissionVerdict.Admitted || !IsWithinShare(load, need)) return (refused, null);
        var shed = new List<AdmissionSlot>();
        var step = refused;
        while (step.Verdict != AdmissionVerdict.Admitted && shed.Count < ShedMax
            && FindSlotToShed(load, need) is { } place)
        {
            State = State.Leave(place.Bytes);
            RemoveSlot(place);
            shed.Add(place);
            step = ask();
        }
        if (step.Verdict == AdmissionVerdict.Admitted)
        {
            foreach (var place in shed) place.IsShed = true;
            return (step, shed);
        }
        for (var i = shed.Count - 1; i >= 0; i--) RestoreSlot(shed[i]);
        return (refused, null);
    }

    private bool IsWithinShare(TenantLoad load, Demand need)
    {
        var requests = load.InFlight + need.Requests;
        return requests <= 1
            || GetDominantFraction(
                requests, load.Bytes + need.Bytes, need.RequestsMax) * need.Weights <= load.Weight * Tolerance;
    }

    // Returns the newest slot of the tenant that exceeds its fair share the most, never a slot of the requesting
    // tenant.
    private AdmissionSlot? FindSlotToShed(TenantLoad asking, Demand need)
    {
        if (_order.First is not { } first) return null;
        if (IsAbove(first)) return first.Newest;
        // The heap is ordered by the configured capacity. When a deadline lowers the effective capacity, a different
        // tenant may exceed its share.
        return need.RequestsMax < Limits.RequestsMax ? _order.All.FirstOrDefault(IsAbove)?.Newest : null;

        bool IsAbove(TenantLoad load) => load != asking
            && GetDominantFraction(
                load.InFlight, load.Bytes, need.RequestsMax) * need.Weights > load.Weight * Tolerance;
    }

    // Returns the larger of the tenant's fraction of the request limit and its fraction of the byte limit.
    private double GetDominantFraction(int requests, long bytes, double requestsMax) =>
        Math.Max(requests / requestsMax, (double)bytes / Limits.BytesMax);

    private void AddSlot(AdmissionSlot place)
    {
        if (place.Load.InFlight == 0) _weights += place.Load.Weight;
        place.Load.Count(place, 1);
        place.Load.Link(place);
        UpdateRank(place.Load);
    }

    private void RemoveSlot(AdmissionSlot place)
    {
        place.Load.Unlink(place);
        place.Load.Count(place, -1);
        if (place.Load.InFlight == 0) _weights -= place.Load.Weight;
        UpdateRank(place.Load);
    }

    private void RestoreSlot(AdmissionSlot place)
    {
        State = State.Restore(place.Bytes);
        AddSlot(place);
    }

    private void UpdateRank(TenantLoad load)
    {
        var canLose = load.InFlight > 1 && load.Newest is not null;
        _order.Set(
            load, canLose ? GetDominantFraction(load.InFlight, load.Bytes, Limits.RequestsMax) / load.Weight : 0);
    }

    private SlotStep Shed(TimeSpan now) => new(AdmissionVerdict.Shed, State.RetryAfter(now), null, null);
}
