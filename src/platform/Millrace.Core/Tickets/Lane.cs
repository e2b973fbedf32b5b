namespace Millrace.Core.Tickets;

/// <summary>
/// The class of work that a ticket belongs to. Separate lanes prevent slow work from blocking fast work. The numeric
/// values are serialized in tickets and must not change.
/// </summary>
public enum Lane
{
    /// <summary>A synchronous request that is fast to convert.</summary>
    Interactive = 0,

    /// <summary>
    /// A synchronous request that is slow to convert: AVIF output, an animation, or more than 25 megapixels.
    /// </summary>
    Heavy = 1,

    /// <summary>A durable job, for which no client is waiting on a connection.</summary>
    Bulk = 2,

    /// <summary>A webhook delivery to a tenant's server.</summary>
    Webhook = 3,
}

/// <summary>Lists and extension methods for <see cref="Lane"/>.</summary>
public static class Lanes
{
    /// <summary>All lanes, in descending order of priority.</summary>
    public static IReadOnlyList<Lane> All { get; } = Enum.GetValues<Lane>();

    /// <summary>The lanes that carry image conversions and are consumed by workers.</summary>
    public static IReadOnlyList<Lane> Images { get; } = [Lane.Interactive, Lane.Heavy, Lane.Bulk];

    /// <summary>
    /// Returns whether tickets in the lane must be retained after the edge that created them stops. Tickets in other
    /// lanes are useless once the client connection closes, so the embedded queue holds them only in memory.
    /// </summary>
    public static bool IsDurable(this Lane lane) => lane is Lane.Bulk or Lane.Webhook;

    /// <summary>
    /// Returns whether the lane carries slow work. Each worker reserves one slot that slow work cannot use.
    /// </summary>
    public static bool IsSlow(this Lane lane) => lane is Lane.Heavy or Lane.Bulk;

    /// <summary>Returns the name of the lane as used in queue names, metrics and logs.</summary>
    public static string Name(this Lane lane) => lane switch
    {
        Lane.Interactive => "interactive",
        Lane.Heavy => "heavy",
        Lane.Bulk => "bulk",
        Lane.Webhook => "webhook",
        _ => throw new ArgumentOutOfRangeException(nameof(lane), lane, "The value is not a valid queue lane."),
    };
}
