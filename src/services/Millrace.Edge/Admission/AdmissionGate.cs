using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Admission;

/// <summary>
/// A thread-safe wrapper that makes all changes to the edge's <see cref="TenantSlots"/>. A rejected request holds no
/// slot.
/// </summary>
internal sealed class AdmissionGate
{
    /// <summary>For a request that waits for no conversion, so that only the request and byte limits apply.</summary>
    public static readonly TimeSpan UnlimitedWait = TimeSpan.FromDays(1);

    // All tenants without limits have the same weight.
    private const long OpenWeight = 1;

    // New limits reorder all tenants, so the limits are not recomputed for every request.
    private static readonly TimeSpan ResizeInterval = TimeSpan.FromMilliseconds(100);

    private readonly TenantSlots _slots;
    private readonly WaitingLines _waiting = new();
    private readonly FairLimiter _slowUploads = new(1);
    private readonly EdgeCapacity _capacity;
    private readonly ImageLimits _images;
    private readonly AdmissionMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly Lock _lock = new();
    private TimeSpan _resizeAt;

    // Completed when the next request finishes or turns out to be slow, to wake the requests that wait for capacity.
    private TaskCompletionSource? _finished;

    public AdmissionGate(EdgeCapacity capacity, ImageLimits images, AdmissionMetrics metrics, TimeProvider time)
    {
        _slots = new TenantSlots(capacity.GetLimits(TimeSpan.Zero));
        (_capacity, _images, _metrics, _time) = (capacity, images, metrics, time);
        _start = time.GetTimestamp();
        metrics.RegisterGauges(() => Tenants, () => capacity.Edges, () => Limits, () => State);
    }

    /// <summary>The limits that currently apply.</summary>
    public AdmissionLimits Limits
    {
        get
        {
            lock (_lock)
            {
                ResizeIfDue();
                return _slots.Limits;
            }
        }
    }

    /// <summary>A snapshot of the admission state, for gauges.</summary>
    public AdmissionState State
    {
        get
        {
            lock (_lock) return _slots.State;
        }
    }

    private int Tenants
    {
        get
        {
            lock (_lock) return _slots.Tenants;
        }
    }

    /// <summary>Takes a token from the tenant's rate limit.</summary>
    /// <param name="caller">A caller whose <c>Limits</c> is not null.</param>
    /// <param name="bucket">The suffix that selects one of the tenant's separate limits of the same size.</param>
    public RateStep TakeToken(in Caller caller, string bucket = "")
    {
        var share = GetQuota(caller);
        lock (_lock) return _slots.TakeToken(caller.Tenant + bucket, share, Now());
    }

    /// <summary>Admits a request, or returns an error with a retry delay.</summary>
    /// <param name="lane">The lane as determined before the body is read.</param>
    /// <param name="bytes">The expected size of the body.</param>
    /// <param name="deadline">How long the client is willing to wait.</param>
    /// <returns>A permit to dispose when the request ends, or an error.</returns>
    public Result<AdmissionPermit, Problem> Enter(in Caller caller, Lane lane, long bytes, TimeSpan deadline)
    {
        if (CheckLane(caller, lane, isKnown: lane != Lane.Interactive) is { } barred) return barred;
        if (TryEnter(caller, lane, bytes, deadline, out var step) is { } permit) return permit;
        return CreateRejection(step.Verdict, step.RetryAfter, caller.Limits, lane);
    }

    /// <summary>
    /// Admits a request whose final lane is known, and waits while the edge or the tenant has no capacity. After
    /// cancellation, returns the error of the last attempt. The caller must limit the number of waiting requests, and
    /// the memory of their sources.
    /// </summary>
    public async Task<Result<AdmissionPermit, Problem>> EnterWhenFreeAsync(
        Caller caller, Lane lane, TimeSpan deadline, CancellationToken cancellationToken)
    {
        if (CheckLane(caller, lane, isKnown: true) is { } barred) return barred;
        using var position = _waiting.Join(caller.Tenant, lane);
        await position.Turn.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (true)
        {
            Task finished;
            lock (_lock) finished = (_finished ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            if (TryEnter(caller, lane, bytes: 0, deadline, out var step) is { } permit) return permit;
            await finished.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
                return CreateRejection(step.Verdict, step.RetryAfter, caller.Limits, lane);
        }
    }

    /// <summary>Returns the retry delay for a request that is rejected after admission.</summary>
    public TimeSpan RetryAfter() => State.RetryAfter(Now());

    internal Problem? Grow(AdmissionSlot place, long bytes)
    {
        SlotStep step;
        lock (_lock) step = _slots.Grow(place, bytes, Now());
        NotifyShed(step);
        return step.Verdict == AdmissionVerdict.Admitted
            ? null
            : CreateRejection(step.Verdict, step.RetryAfter, null, default);
    }

    internal void Shrink(AdmissionSlot place, long bytes)
    {
        lock (_lock) _slots.Shrink(place, bytes);
    }

    /// <summary>
    /// Counts an admitted request as a slow upload until the permit is disposed. Slow uploads can last for minutes, so
    /// those of one tenant may hold only three quarters of the slots.
    /// </summary>
    internal Result<FairPermit, Problem> EnterSlowUpload(string tenant)
    {
        // The limiter gives one tenant half of its capacity.
        _slowUploads.Resize(Limits.RequestsMax * 3L / 2);
        if (_slowUploads.TryEnter(tenant, 1) is not { } permit)
            return CreateRejection(AdmissionVerdict.RequestsFull, RetryAfter(), null, default);
        lock (_lock) WakeWaiters();
        return permit;
    }

    internal Problem? SwitchLane(AdmissionSlot place, Lane lane, in Caller caller)
    {
        if (caller.Limits is not { } limits) return null;
        if (CheckLane(caller, lane, isKnown: true) is { } barred) return barred;
        AdmissionVerdict verdict;
        var laneMax = LaneMax(caller, lane);
        lock (_lock) verdict = TenantSlots.SwitchLane(place, lane, laneMax);
        return verdict == AdmissionVerdict.Admitted
            ? null
            : CreateRejection(verdict, AdmissionState.RetryAfterMin, limits, lane);
    }

    internal Problem? Pin(AdmissionSlot place)
    {
        lock (_lock)
        {
            if (_slots.Pin(place)) return null;
        }
        return OverloadErrors.From(AdmissionVerdict.Shed, RetryAfter());
    }

    internal bool Finish(AdmissionSlot place, TimeSpan converted)
    {
        lock (_lock)
        {
            WakeWaiters();
            return _slots.Finish(place, Now(), converted);
        }
    }

    private void WakeWaiters()
    {
        _finished?.SetResult();
        _finished = null;
    }

    private Problem? CheckLane(in Caller caller, Lane lane, bool isKnown)
    {
        var problem = caller.Limits is { } limits ? PlanErrors.CheckLane(limits, lane, isKnown) : null;
        if (problem is not null) _metrics.Rejected(problem);
        return problem;
    }

    private AdmissionPermit? TryEnter(in Caller caller, Lane lane, long bytes, TimeSpan deadline, out SlotStep step)
    {
        var limits = caller.Limits;
        var permit = new AdmissionPermit(this, limits, PlanErrors.GetEffectiveLimits(_images, limits));
        var request = new AdmissionRequest(
            caller.Tenant, limits?.InFlight ?? OpenWeight, lane, LaneMax(caller, lane), bytes, deadline,
            permit.CancelAsShed);
        lock (_lock)
        {
            ResizeIfDue();
            // The expected wait counts all admitted requests, but no conversion has to wait for a slow upload.
            var overestimate = _slots.State.MeanConversion * _slowUploads.Taken / _slots.Limits.Lanes;
            step = _slots.Arrive(request with { Deadline = deadline + overestimate }, Now());
        }
        NotifyShed(step);
        if (step.Place is null) return null;
        permit.Begin(step.Place, caller);
        _metrics.Admitted();
        return permit;
    }

    private void ResizeIfDue()
    {
        var now = Now();
        if (now < _resizeAt) return;
        _resizeAt = now + ResizeInterval;
        _slots.Resize(_capacity.GetLimits(_slots.State.MeanConversion));
    }

    private Problem CreateRejection(AdmissionVerdict verdict, TimeSpan retryAfter, TenantLimits? limits, Lane lane)
    {
        var problem = verdict == AdmissionVerdict.LaneFull
            ? PlanErrors.ConcurrencyExceeded(limits!, lane, retryAfter)
            : OverloadErrors.From(verdict, retryAfter);
        // A request that was shed (dropped in favor of another tenant) was already counted when it lost its slot.
        if (verdict != AdmissionVerdict.Shed) _metrics.Rejected(problem);
        return problem;
    }

    // Must be called outside the lock, because each callback can resume the processing of the dropped request.
    private void NotifyShed(SlotStep step)
    {
        foreach (var place in step.Shed ?? [])
        {
            place.WhenShed!();
            _metrics.Shed();
        }
    }

    private int? LaneMax(in Caller caller, Lane lane) =>
        caller.Limits is null || lane.IsDurable() ? null : GetQuota(caller).InFlight;

    private TenantQuota GetQuota(in Caller caller) => TenantQuota.From(caller.Limits!, _capacity.Edges);

    private TimeSpan Now() => _time.GetElapsedTime(_start);
}

/// <summary>Creates the 503 errors for requests that are rejected because the edge is overloaded.</summary>
internal static class OverloadErrors
{
    /// <summary>
    /// Creates the error for the given rejection reason. The connection is closed because the request body has not been
    /// read.
    /// </summary>
    public static Problem From(AdmissionVerdict verdict, TimeSpan retryAfter) => Problem.Create(GetKind(verdict)) with
    {
        RetryAfter = retryAfter,
        ClosesConnection = true,
    };

    private static ProblemKind GetKind(AdmissionVerdict verdict) => verdict switch
    {
        AdmissionVerdict.RequestsFull => ProblemKinds.RequestsFull,
        AdmissionVerdict.BytesFull => ProblemKinds.BytesFull,
        AdmissionVerdict.WaitTooLong => ProblemKinds.WaitTooLong,
        AdmissionVerdict.Shed => ProblemKinds.Shed,
        _ => throw new ArgumentOutOfRangeException(nameof(verdict), verdict, "The verdict does not indicate overload."),
    };
}
