namespace Millrace.Originals;

/// <summary>The size of a tenant's originals, now and in the past.</summary>
/// <param name="Bytes">The current size of all originals.</param>
/// <param name="Count">The current number of originals.</param>
/// <param name="Days">The last <see cref="DaysMax"/> days on which originals changed, in ascending order.</param>
public sealed record StoredBytes(long Bytes, long Count, IReadOnlyList<StoredBytesDay> Days)
{
    public const int DaysMax = 800;

    /// <summary>The value for a tenant that has never stored an original.</summary>
    public static StoredBytes None { get; } = new(0, 0, []);

    /// <summary>
    /// Returns the highest number of bytes that were stored at any time of a UTC day. For a future day, returns the
    /// current size.
    /// </summary>
    public long GetPeak(DateOnly day) => GetDay(day).Peak;

    /// <summary>Adds the originals that the tenant has in another store.</summary>
    public StoredBytes Add(StoredBytes other) => new(
        Bytes + other.Bytes, Count + other.Count,
        [
            .. Days.Concat(other.Days).Select(each => each.Day).Distinct().Order()
                .Select(day => GetDay(day).Add(other.GetDay(day))),
        ]);

    private StoredBytesDay GetDay(DateOnly day)
    {
        var last = Days.LastOrDefault(each => each.Day <= day);
        return last.Day == day ? last : new(day, last.Closing, last.Closing);
    }
}

/// <summary>A tenant's stored bytes on one UTC day. The property names are stored.</summary>
/// <param name="Peak">The highest size during the day.</param>
/// <param name="Closing">The size after the day's last change.</param>
public readonly record struct StoredBytesDay(DateOnly Day, long Peak, long Closing)
{
    internal StoredBytesDay Add(StoredBytesDay other) => new(Day, Peak + other.Peak, Closing + other.Closing);
}
