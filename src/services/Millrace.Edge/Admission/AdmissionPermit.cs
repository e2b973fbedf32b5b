using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Admission;

/// <summary>
/// An admitted request's permit. Disposing the permit releases its slot and reserved bytes. Not thread-safe, except for
/// <see cref="CancelAsShed"/> and <see cref="EnterSlowUpload"/>.
/// </summary>
internal sealed class AdmissionPermit(AdmissionGate gate, TenantLimits? plan, ImageLimits limits)
    : IByteGrant, IDisposable
{
    private readonly CancellationTokenSource _shed = new();
    private AdmissionSlot? _place;
    private Caller _caller;
    private bool _finished;

    /// <summary>The effective image limits: the lower of the plan's limits and the service's limits.</summary>
    public ImageLimits Limits => limits;

    /// <summary>The limits of the tenant's plan, or null if only the service's limits apply.</summary>
    public TenantLimits? Plan => plan;

    /// <summary>
    /// A token that is canceled when the request is shed in favor of a tenant that is within its fair share.
    /// </summary>
    public CancellationToken Shed => _shed.Token;

    /// <summary>
    /// The time that the request spent in kernels. Set this before disposing to update the wait time estimate.
    /// </summary>
    public TimeSpan Converted { get; set; }

    public Problem? Reserve(long bytesTotal) =>
        bytesTotal <= _place!.Bytes ? null : gate.Grow(_place, bytesTotal - _place.Bytes);

    /// <summary>Releases the reserved bytes above the given total.</summary>
    public void Shrink(long bytesTotal)
    {
        if (bytesTotal < _place!.Bytes) gate.Shrink(_place, _place.Bytes - bytesTotal);
    }

    /// <inheritdoc cref="AdmissionGate.EnterSlowUpload"/>
    public Result<FairPermit, Problem> EnterSlowUpload() => gate.EnterSlowUpload(_caller.Tenant);

    /// <summary>
    /// Moves the request to its final lane after the image has been probed. Returns an error if the move is rejected.
    /// </summary>
    public Problem? SwitchLane(Lane lane) => gate.SwitchLane(_place!, lane, _caller);

    /// <summary>
    /// Prevents the request from being shed (dropped in favor of another tenant). Returns an error if the request has
    /// already been shed.
    /// </summary>
    public Problem? Pin() => gate.Pin(_place!);

    /// <summary>
    /// Returns the overload error if the request was shed, because any other error is then only a side effect.
    /// Otherwise, returns the given error.
    /// </summary>
    public Problem GetEffectiveError(Problem otherwise) => _place!.IsShed ? gate.Pin(_place)! : otherwise;

    public void Dispose()
    {
        if (_finished || _place is null) return;
        _finished = true;
        // If the request was shed, another thread may still be canceling the token, so the source is not disposed.
        if (gate.Finish(_place, Converted)) _shed.Dispose();
    }

    internal void Begin(AdmissionSlot place, in Caller caller) => (_place, _caller) = (place, caller);

    /// <summary>
    /// Cancels a request that was dropped because of overload. The cancellation runs on the thread pool.
    /// </summary>
    internal void CancelAsShed() => ThreadPool.UnsafeQueueUserWorkItem(
        static shed => shed.Cancel(), _shed, preferLocal: false);
}
