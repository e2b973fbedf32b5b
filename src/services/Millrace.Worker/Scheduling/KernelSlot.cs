using System.Threading.RateLimiting;
using Millrace.Core.Tickets;

namespace Millrace.Worker.Scheduling;

/// <summary>
/// Tracks the worker capacity that one leased image uses. Normally, the image first acquires a memory slot, which
/// allows its data to be loaded, and then a kernel slot, which allows it to be converted. An image that must be
/// converted in isolation holds only a quarantine slot. Not thread-safe.
/// </summary>
/// <param name="wait">Cancels waits for a slot.</param>
/// <param name="waitMax">
/// The limit on the total time spent waiting for slots, after which another worker should get the ticket. Time spent
/// fetching or converting is excluded, because another worker would need the same time.
/// </param>
/// <param name="lent">
/// A memory slot borrowed from the image's job and reused by the job's later transforms. This object releases it only
/// when the image moves to quarantine.
/// </param>
internal sealed class KernelSlot(
    KernelSlots all, Lane lane, TimeProvider time, CancellationToken wait, TimeSpan? waitMax = null,
    LanePermit? lent = null) : IDisposable
{
    private readonly bool _isLent = lent is not null;
    private LanePermit? _bytes = lent;
    private RateLimitLease? _quarantine;
    private Task _keepsQuarantine = Task.CompletedTask;
    private TimeSpan _waited;
    private bool _isExcluded;

    /// <summary>Whether the image has acquired a quarantine slot.</summary>
    public bool IsQuarantined => _quarantine is not null;

    /// <summary>Whether all of the worker's quarantine slots are in use.</summary>
    public bool IsQuarantineBusy => all.Quarantine.GetStatistics()!.CurrentAvailablePermits == 0;

    /// <summary>
    /// Waits until the worker has capacity to hold another source image in memory. Call this before fetching the image.
    /// </summary>
    public async Task AcquireMemorySlotAsync() => _bytes = await EnterAsync(all.Bytes, false, false);

    /// <summary>Waits for a regular kernel slot.</summary>
    /// <param name="isBrief">
    /// Whether the conversion is short enough to use the slot reserved for interactive work.
    /// </param>
    /// <param name="isBegun">
    /// Whether the image goes to the front of its lane because its job has already started.
    /// </param>
    /// <returns>A permit that releases the slot when it is disposed.</returns>
    public Task<LanePermit> AcquireKernelSlotAsync(bool isBrief, bool isBegun) =>
        EnterAsync(all.Kernels, isBrief, isBegun);

    /// <summary>Releases the memory slot immediately and waits for a quarantine slot.</summary>
    /// <param name="stopping">If set, only this token cancels the wait.</param>
    /// <returns>False if the quarantine queue is full.</returns>
    public async Task<bool> TryEnterQuarantineAsync(CancellationToken? stopping = null)
    {
        ReleaseRegularSlot();
        if (IsQuarantined) return true;

        // A free slot is taken even if the time for waiting is used up.
        var lease = all.Quarantine.AttemptAcquire();
        if (!lease.IsAcquired)
        {
            lease = stopping is { } only
                ? await all.Quarantine.AcquireAsync(1, only)
                : await WaitAsync(token => all.Quarantine.AcquireAsync(1, token).AsTask());
        }
        if (lease.IsAcquired) _quarantine = lease;
        return IsQuarantined;
    }

    /// <summary>Waits without occupying a slot.</summary>
    /// <param name="until">Returns a task that also completes if its token is cancelled.</param>
    public async Task WaitWithoutSlotAsync(Func<CancellationToken, Task> until)
    {
        if (IsQuarantined) LeaveQuarantine();
        ReleaseRegularSlot();
        await until(wait);
        wait.ThrowIfCancellationRequested();
    }

    /// <summary>Releases the quarantine slot because crashes are no longer counted against the image.</summary>
    public void LeaveQuarantine()
    {
        _quarantine?.Dispose();
        _quarantine = null;
        if (_isExcluded) all.EndExclusion();
        _isExcluded = false;
    }

    /// <summary>
    /// Delays the release of the quarantine slot until the task completes. The task withdraws the crashes recorded
    /// against the image, so a waiting request for the same image can then use a regular kernel.
    /// </summary>
    public void KeepQuarantineUntil(Task known) => _keepsQuarantine = known;

    /// <summary>Releases the slots because the image no longer needs any kernel.</summary>
    public void ReleaseSlots()
    {
        all.RecordConversion();
        ReleaseRegularSlot();
        _ = EndQuarantineAsync();
    }

    public void Dispose()
    {
        if (!_isLent) _bytes?.Dispose();
        _ = EndQuarantineAsync();
        if (_isExcluded) all.EndExclusion();
        _isExcluded = false;
    }

    private async Task<LanePermit> EnterAsync(LaneLimiter limiter, bool isBrief, bool isBegun)
    {
        wait.ThrowIfCancellationRequested();
        return limiter.TryEnter(lane, isBrief)
            ?? await WaitAsync(token => limiter.EnterAsync(lane, token, isBrief, isBegun));
    }

    private async Task<T> WaitAsync<T>(Func<CancellationToken, Task<T>> enter)
    {
        if (waitMax is not { } limit) return await enter(wait);
        var start = time.GetTimestamp();
        using var timeout = new CancellationTokenSource(_waited < limit ? limit - _waited : TimeSpan.Zero, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, wait);
        var permit = await enter(linked.Token);
        _waited += time.GetElapsedTime(start);
        return permit;
    }

    private async Task EndQuarantineAsync()
    {
        await _keepsQuarantine;
        // Two calls can resume concurrently, and a lease is not thread-safe.
        Interlocked.Exchange(ref _quarantine, null)?.Dispose();
    }

    private void ReleaseRegularSlot()
    {
        _bytes?.Dispose();
        if (!_isExcluded) all.ExcludeLease();
        _isExcluded = true;
    }
}
