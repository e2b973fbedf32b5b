using Millrace.Core.Identity;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Admission;

/// <summary>
/// Admits the conversions of image URLs. A page requests many images at once and a browser does not retry them, so a
/// conversion waits for capacity instead of being rejected. Thread-safe.
/// </summary>
internal sealed class AdmissionQueue(AdmissionGate gate, TimeProvider time)
{
    private readonly FairLimiter _slots = new(1);

    /// <summary>Waits for admission for at most the given time. The caller must dispose the result.</summary>
    public async Task<Result<AdmissionTurn, Problem>> EnterAsync(
        Caller caller, Lane lane, TimeSpan limit, CancellationToken abandoned)
    {
        // Half of the edge's slots stay available for uploads.
        _slots.Resize(Math.Max(1, gate.Limits.RequestsMax / 2));
        using var timeout = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, abandoned);
        FairPermit? slot = null;
        try
        {
            slot = await _slots.EnterAsync(caller.Tenant, 1, linked.Token);
            var admission = await gate.EnterWhenFreeAsync(caller, lane, limit, linked.Token);
            if (!admission.IsSuccess)
            {
                abandoned.ThrowIfCancellationRequested();
                return admission.Error;
            }
            var turn = new AdmissionTurn(admission.Value, slot);
            slot = null;
            return turn;
        }
        catch (OperationCanceledException) when (!abandoned.IsCancellationRequested)
        {
            return OverloadErrors.From(AdmissionVerdict.WaitTooLong, gate.RetryAfter());
        }
        finally
        {
            slot?.Dispose();
        }
    }
}

/// <summary>A permit, together with its slot in the <see cref="AdmissionQueue"/>.</summary>
internal sealed class AdmissionTurn(AdmissionPermit permit, FairPermit slot) : IDisposable
{
    public AdmissionPermit Permit => permit;

    public void Dispose()
    {
        permit.Dispose();
        slot.Dispose();
    }
}
