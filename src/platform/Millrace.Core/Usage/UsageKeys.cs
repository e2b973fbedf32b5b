using System.Globalization;
using Millrace.Core.Objects;

namespace Millrace.Core.Usage;

/// <summary>Object store keys for raw usage.</summary>
public static class UsageKeys
{
    /// <summary>Key prefix of all raw segments and their manifests.</summary>
    public const string Raw = "usage/raw/";

    /// <summary>Key prefix of all epoch checkpoints.</summary>
    public const string Epochs = "usage/epochs/";

    /// <summary>
    /// Returns the key of a segment:
    /// <c>usage/raw/region=R/date=2026-11-25/hour=08/RECORDER.EPOCH.FIRST-LAST.parquet</c>. All records in a segment
    /// have timestamps in that hour. Sequence numbers ascend, with gaps where records belong to other hours.
    /// </summary>
    /// <param name="region">The region name: 1 to 32 lowercase letters, digits or hyphens.</param>
    /// <param name="hour">Start of the hour, in UTC.</param>
    /// <param name="first">Sequence number of the first record.</param>
    /// <param name="last">Sequence number of the last record.</param>
    public static ObjectKey Segment(
        string region, DateTimeOffset hour, string recorder, long epoch, long first, long last) =>
        CreateKey($"{Hour(region, hour)}{recorder}.{epoch}.{first:D12}-{last:D12}.parquet");

    /// <summary>Returns the key of a segment's manifest, which is the segment key followed by <c>.json</c>.</summary>
    public static ObjectKey Manifest(ObjectKey segment) => CreateKey($"{segment}.json");

    /// <summary>Returns the key prefix of an hour's segments.</summary>
    public static string Hour(string region, DateTimeOffset hour) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Raw}region={region}/date={hour.UtcDateTime:yyyy-MM-dd}/hour={hour.UtcDateTime:HH}/");

    /// <summary>
    /// Returns the key of an epoch's checkpoint (a <see cref="UsageEpoch"/>), which is overwritten as delivery
    /// progresses.
    /// </summary>
    public static ObjectKey Epoch(string recorder, long epoch) => CreateKey($"{Epochs}{recorder}.{epoch}.json");

    /// <summary>
    /// Returns the key of a write-once copy of an epoch's final checkpoint. Without this copy, a delayed write could
    /// overwrite the final checkpoint and the epoch would never appear as ended.
    /// </summary>
    public static ObjectKey EpochEnd(string recorder, long epoch) => CreateKey($"{Epochs}{recorder}.{epoch}.end.json");

    private static ObjectKey CreateKey(FormattableString text)
    {
        var written = text.ToString(CultureInfo.InvariantCulture);
        return ObjectKey.TryParse(written, out var key)
            ? key
            : throw new ArgumentException($"'{written}' is not a valid object key.");
    }
}
