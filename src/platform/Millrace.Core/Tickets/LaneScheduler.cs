namespace Millrace.Core.Tickets;

/// <summary>
/// An immutable stride scheduler that selects the lane to serve next. The weights favor interactive over heavy and
/// heavy over bulk work, without starving any lane. One slot is reserved so that interactive work never has to wait
/// behind slow work. The webhook lane is leased separately; it has its own weight and does not count as slow.
/// </summary>
public readonly record struct LaneScheduler
{
    private static readonly int[] Weights = [12, 3, 1, 3];
    private const long StrideNumerator = 12;

    private long Interactive { get; init; }

    private long Heavy { get; init; }

    private long Bulk { get; init; }

    private long Webhook { get; init; }

    private long Now { get; init; }

    /// <summary>Selects the lane of the next ticket.</summary>
    /// <param name="waiting">
    /// Whether each lane has a waiting ticket, indexed by lane. Omitted trailing lanes are treated as empty.
    /// </param>
    /// <param name="slowHeld">The number of heavy and bulk tickets in progress.</param>
    /// <param name="places">The number of slots. If there are two or more, one is unavailable to slow work.</param>
    /// <returns>
    /// The lane and the next scheduler state. The lane is null if no ticket is waiting, or if only slow work is waiting
    /// and all slots for slow work are in use.
    /// </returns>
    public (Lane? Lane, LaneScheduler Next) Choose(ReadOnlySpan<bool> waiting, int slowHeld, int places)
    {
        var slowMax = GetSlowSlotLimit(places);
        Lane? chosen = null;
        for (var index = 0; index < waiting.Length; index++)
        {
            var lane = (Lane)index;
            var may = waiting[index] && (!lane.IsSlow() || slowHeld < slowMax);
            if (may && (chosen is null || GetPass(lane) < GetPass(chosen.Value))) chosen = lane;
        }
        return chosen is { } taken ? (taken, Advance(taken)) : (null, this);
    }

    /// <summary>Returns how many of the given slots slow work may use.</summary>
    public static int GetSlowSlotLimit(int places) => Math.Max(1, places - 1);

    /// <summary>
    /// Returns whether another ticket may be leased. If the slot count was reduced, slow conversions above the new
    /// limit are not counted. They may be blocked on an unresponsive store and must not occupy the slot reserved for
    /// interactive work.
    /// </summary>
    public static bool HasCapacity(int held, int slowHeld, int places) =>
        held - Math.Max(0, slowHeld - GetSlowSlotLimit(places)) < places;

    // An idle lane is advanced to the current virtual time, so it does not gain priority by being idle.
    private long GetPass(Lane lane) => Math.Max(Now, lane switch
    {
        Lane.Interactive => Interactive,
        Lane.Heavy => Heavy,
        Lane.Bulk => Bulk,
        _ => Webhook,
    });

    private LaneScheduler Advance(Lane lane)
    {
        var due = GetPass(lane);
        var next = due + (StrideNumerator / Weights[(int)lane]);
        var moved = this with { Now = due };
        return lane switch
        {
            Lane.Interactive => moved with { Interactive = next },
            Lane.Heavy => moved with { Heavy = next },
            Lane.Bulk => moved with { Bulk = next },
            _ => moved with { Webhook = next },
        };
    }
}
