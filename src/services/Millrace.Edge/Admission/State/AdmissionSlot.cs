using Millrace.Core.Tickets;

namespace Millrace.Edge.Admission.State;

/// <summary>
/// The slot that a request holds at an edge from admission until its image is converted or stored. Only
/// <see cref="TenantSlots"/> modifies a slot.
/// </summary>
public sealed class AdmissionSlot
{
    internal AdmissionSlot(TenantLoad load, AdmissionRequest request)
    {
        (Load, Lane, Bytes, WhenShed) = (load, request.Lane, request.Bytes, request.WhenShed);
    }

    /// <summary>The total number of bytes reserved for the request.</summary>
    public long Bytes { get; internal set; }

    /// <summary>The lane that the request counts against.</summary>
    public Lane Lane { get; internal set; }

    /// <summary>Whether the slot was revoked in favor of a tenant that is within its fair share.</summary>
    public bool IsShed { get; internal set; }

    /// <summary>The callback to invoke when the slot appears in <see cref="SlotStep.Shed"/>.</summary>
    public Action? WhenShed { get; }

    internal TenantLoad Load { get; }

    internal AdmissionSlot? Older { get; set; }

    internal AdmissionSlot? Newer { get; set; }

    internal bool IsLinked { get; set; }
}

/// <summary>The resources that a request needs when it arrives, before its body is read.</summary>
/// <param name="Weight">
/// The tenant's relative weight when the edge is full, at least 1. The weight does not change while the tenant holds a
/// slot.
/// </param>
/// <param name="Lane">
/// The lane as determined before the body is read. <see cref="TenantSlots.SwitchLane"/> can change the lane later.
/// </param>
/// <param name="LaneMax">Maximum number of the tenant's slots in the lane, or null for no limit.</param>
/// <param name="Bytes">The size of the body, or an initial reservation if the size is unknown.</param>
/// <param name="Deadline">How long the client is willing to wait.</param>
/// <param name="WhenShed">The callback to invoke if the request is shed.</param>
public readonly record struct AdmissionRequest(
    string Tenant, long Weight, Lane Lane, int? LaneMax, long Bytes, TimeSpan Deadline, Action? WhenShed = null);

/// <summary>The result of requesting or enlarging a slot.</summary>
/// <param name="RetryAfter">
/// The retry delay in whole seconds, from 1 to 30, or zero if the request was admitted.
/// </param>
/// <param name="Place">The slot, or null if the request was rejected.</param>
/// <param name="Shed">
/// The slots that were revoked to admit the request, or null if there are none. The caller must notify their requests.
/// </param>
public readonly record struct SlotStep(
    AdmissionVerdict Verdict, TimeSpan RetryAfter, AdmissionSlot? Place, IReadOnlyList<AdmissionSlot>? Shed);
