namespace Millrace.Originals;

/// <summary>Extends the days of <see cref="StoredBytes"/>, although the clocks of the writers can be wrong.</summary>
internal static class StoredBytesHistory
{
    // More days in the future suggest that this writer's clock is behind, and that they are the true history.
    private const int WrongDaysMax = 2;

    /// <summary>Returns whether a write belongs to the last day. Clocks disagree around midnight.</summary>
    public static bool Continues(StoredBytesDay last, StoredBytesDay write) =>
        last.Day.DayNumber - write.Day.DayNumber is 0 or 1;

    public static StoredBytesDay Merge(StoredBytesDay last, StoredBytesDay write) =>
        new StoredBytesDay(last.Day, Math.Max(last.Peak, write.Peak), write.Closing)
            .WithTrash(Math.Max(last.StoredPeak, write.StoredPeak), write.ClosingExcess);

    /// <summary>Adds the time before a store's first day from the store that it replaces. This is idempotent.</summary>
    public static StoredBytesDay[] Prepend(StoredBytes earlier, StoredBytesDay[] days)
    {
        var peak = Math.Max(days[0].StoredPeak, earlier.GetPeak(days[0].Day));
        var first = days[0].WithTrash(peak, days[0].ClosingExcess);
        return [.. earlier.Days.Where(each => each.Day < first.Day), first, .. days[1..]];
    }

    /// <summary>Adds a write. The days of a clock that was briefly ahead become part of the write's day.</summary>
    /// <param name="days">At least one day, in ascending order.</param>
    public static StoredBytesDay[] Append(StoredBytesDay[] days, StoredBytesDay write)
    {
        var ahead = Array.FindAll(days, each => each.Day > write.Day);
        if (ahead.Length > 0 && ahead[^1].Day.DayNumber - ahead[0].Day.DayNumber >= WrongDaysMax)
            return [.. days[..^1], Merge(days[^1], write)];
        var merged = days.Where(each => each.Day >= write.Day).Append(write).Aggregate(Merge);
        return [.. days.Where(each => each.Day < write.Day), merged with { Day = write.Day }];
    }
}
