using Millrace.Core.Tickets;

namespace Millrace.Edge.Admission.State;

/// <summary>The admission state of one active tenant at an edge.</summary>
internal sealed class TenantLoad(string tenant)
{
    private int _interactive;
    private int _heavy;

    public string Tenant => tenant;

    /// <summary>The tenant's relative weight when the edge is full.</summary>
    public long Weight { get; set; } = 1;

    public int InFlight { get; private set; }

    public long Bytes { get; private set; }

    public RateBucket Bucket { get; set; }

    /// <summary>Whether the tenant is in the idle queue, from which it can be evicted.</summary>
    public bool IsInIdleQueue { get; set; }

    /// <summary>The tenant's most recent slot that can be shed, or null if there is none.</summary>
    public AdmissionSlot? Newest { get; private set; }

    /// <summary>The tenant's sort key in <see cref="SheddingHeap"/>.</summary>
    public double Key { get; set; }

    /// <summary>The tenant's position in <see cref="SheddingHeap"/>, or -1 if the tenant is not in the heap.</summary>
    public int Index { get; set; } = -1;

    public int GetInFlight(Lane lane) => lane switch
    {
        Lane.Interactive => _interactive,
        Lane.Heavy => _heavy,
        _ => 0,
    };

    public void Count(AdmissionSlot place, int sign)
    {
        InFlight += sign;
        Bytes += sign * place.Bytes;
        CountLane(place.Lane, sign);
    }

    public void CountLane(Lane lane, int sign)
    {
        if (lane == Lane.Interactive) _interactive += sign;
        if (lane == Lane.Heavy) _heavy += sign;
    }

    public void Grow(AdmissionSlot place, long bytes)
    {
        place.Bytes += bytes;
        Bytes += bytes;
    }

    /// <summary>Adds a slot as the newest entry in the list of slots that can be shed.</summary>
    public void Link(AdmissionSlot place)
    {
        place.Older = Newest;
        if (Newest is not null) Newest.Newer = place;
        Newest = place;
        place.IsLinked = true;
    }

    /// <summary>
    /// Removes a slot from the list of slots that can be shed. Does nothing if the slot is not in the list.
    /// </summary>
    public void Unlink(AdmissionSlot place)
    {
        if (!place.IsLinked) return;
        if (place.Older is { } older) older.Newer = place.Newer;
        if (place.Newer is { } newer) newer.Older = place.Older;
        else Newest = place.Older;
        (place.Older, place.Newer, place.IsLinked) = (null, null, false);
    }
}
