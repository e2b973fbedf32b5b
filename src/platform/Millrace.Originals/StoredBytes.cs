using System.Text.Json.Serialization;

namespace Millrace.Originals;

/// <summary>The size of a tenant's originals, now and in the past.</summary>
/// <param name="Bytes">The current size of all originals, and of the trash above its allowance.</param>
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
    public long GetPeak(DateOnly day)
    {
        var last = Days.LastOrDefault(each => each.Day <= day);
        return last.Day == day ? last.StoredPeak : last.Closing + last.ClosingExcess;
    }
}

/// <summary>A tenant's stored bytes on one UTC day. The property names are stored.</summary>
/// <param name="Peak">The highest size of the originals during the day.</param>
/// <param name="Closing">The size of the originals after the day's last change.</param>
public readonly record struct StoredBytesDay(DateOnly Day, long Peak, long Closing)
{
    /// <summary>The bytes that the trash has added to the day's peak.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long PeakExcess { get; init; }

    /// <summary>The size of the trash above its allowance after the day's last change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ClosingExcess { get; init; }

    /// <summary>The highest sum of the originals and of the trash above its allowance.</summary>
    [JsonIgnore] public long StoredPeak => Peak + PeakExcess;

    internal StoredBytesDay WithTrash(long storedPeak, long closingExcess) =>
        this with { PeakExcess = Math.Max(0, storedPeak - Peak), ClosingExcess = closingExcess };
}
