using System.Globalization;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// Maps usage rows, epoch checkpoints and the daily tenant index to and from DynamoDB items. The partition key
/// <c>pk</c> and the sort key <c>sk</c> are both strings.
/// </summary>
/// <remarks>
/// <code>
/// Item                    pk                    sk
/// Sum                     u#{tenant}#{yyyyMMdd} {HHmm}#s#{recorder}#{epoch}#{first sequence, 12 digits}#{lane}#{class}
/// Job                     u#{tenant}#{yyyyMMdd} {HHmm}#j#{job ID}
/// Epoch checkpoint        e                     {recorder}#{epoch}
/// Archived checkpoint     f                     {yyyyMMddHHmm of its end}#{recorder}#{epoch}
/// Tenant active on a day  t#{yyyyMMdd}#{shard}  {tenant}
/// Watermark of the totals w                     {shard}
///
/// Attribute  Meaning
/// a, b       Responses and billable results
/// i, o, p    Bytes in, bytes out and pixels
/// l, c       Lane and usage class, as numbers
/// r, n, s    A checkpoint's recorder, epoch and start time
/// d, t, f    A checkpoint's delivered count, the time up to which it is complete, and whether the epoch has ended
/// z, g       A day's totals, and the number 0 if they are valid
/// </code>
/// </remarks>
internal static partial class DynamoItems
{
    public const string Partition = "pk";
    public const string Sort = "sk";

    /// <summary>The partition key of the epoch checkpoints that are not archived.</summary>
    public const string Epochs = "e";

    /// <summary>
    /// Number of partitions for each day's tenant index. A partition supports 1,000 writes per second.
    /// </summary>
    public const int TenantShards = 16;

    /// <summary>The time-to-live attribute, which contains the item's expiration time in Unix seconds.</summary>
    public const string Expires = "x";

    // Per-class result counts, present only for jobs with results of several classes.
    private const string Avif = "ba";
    private const string Animation = "bn";

    /// <summary>Returns the partition key for a tenant's usage on one day.</summary>
    public static string GetUsagePartitionKey(string tenant, long minute) =>
        FormatInvariant($"u#{tenant}#{FormatDay(minute)}");

    /// <summary>Returns the partition key for one shard of a day's tenant index.</summary>
    public static string GetTenantIndexKey(long minute, int shard) => FormatInvariant($"t#{FormatDay(minute)}#{shard}");

    /// <summary>
    /// Returns the sort key prefix of a minute as <c>HHmm</c>. Midnight at the end of a range is <c>2400</c>.
    /// </summary>
    public static string GetSortKeyPrefix(long minute, bool isEnd)
    {
        var ofDay = (int)(minute % MinuteRange.Day);
        return isEnd && ofDay == 0 ? "2400" : FormatInvariant($"{ofDay / 60:D2}{ofDay % 60:D2}");
    }

    public static Dictionary<string, AttributeValue> ToKey(LedgerRow row)
    {
        var minute = MinuteRange.ToMinuteNumber(row.Sum.Minute);
        return CreateItem(GetUsagePartitionKey(row.Sum.Tenant, minute),
            FormatInvariant($"{GetSortKeyPrefix(minute, isEnd: false)}#{row.Key}"));
    }

    public static Dictionary<string, AttributeValue> ToItem(LedgerRow row, TimeSpan keep)
    {
        var (sum, item) = (row.Sum, ToKey(row));
        WriteSum(item, sum);
        item[Expires] = Number((sum.Minute + keep).ToUnixTimeSeconds());
        if (row.Counts is not { } counts) return item;
        item[Avif] = Number(counts.Avif);
        item[Animation] = Number(counts.Animation);
        return item;
    }

    public static Dictionary<string, AttributeValue> ToTenantIndexItem(TenantDay day, TimeSpan keep)
    {
        var item = CreateItem(GetTenantIndexKey(day.Minute, GetShard(day.Tenant)), day.Tenant);
        item[Expires] = Number(
            (MinuteRange.GetMinuteStart(day.Minute) + keep + TimeSpan.FromDays(1)).ToUnixTimeSeconds());
        return item;
    }

    public static Dictionary<string, AttributeValue> ToItem(UsageEpoch epoch, TimeSpan keep)
    {
        var item = CreateItem(Epochs, FormatInvariant($"{epoch.Recorder}#{epoch.Epoch}"));
        item["r"] = new AttributeValue { S = epoch.Recorder };
        item["n"] = Number(epoch.Epoch);
        item["s"] = Number(epoch.BeganAt.ToUnixTimeMilliseconds());
        item["d"] = Number(epoch.Delivered);
        item["t"] = Number(epoch.Reaches.ToUnixTimeMilliseconds());
        item["f"] = Number(epoch.HasEnded ? 1 : 0);

        // Only ended epochs expire. An unfinished epoch must remain visible, because its usage may be incomplete.
        if (epoch.HasEnded) item[Expires] = Number((epoch.Reaches + keep).ToUnixTimeSeconds());
        return item;
    }

    /// <summary>Converts an item from a tenant's daily partition to a ledger row.</summary>
    /// <exception cref="UsageLedgerException">The item is not a valid usage row.</exception>
    public static LedgerRow ToRow(Dictionary<string, AttributeValue> item, string tenant, long day) => Read(item, () =>
    {
        var sort = item[Sort].S;
        var ofDay = (60 * int.Parse(sort.AsSpan(0, 2), CultureInfo.InvariantCulture))
            + int.Parse(sort.AsSpan(2, 2), CultureInfo.InvariantCulture);
        var minute = day - (day % MinuteRange.Day) + ofDay;
        return new LedgerRow(sort[5..], ReadSum(item, tenant, minute)) { Counts = ReadCounts(item) };
    });

    /// <summary>Converts an item to an epoch checkpoint.</summary>
    /// <exception cref="UsageLedgerException">The item is not a valid checkpoint.</exception>
    public static UsageEpoch ToEpoch(Dictionary<string, AttributeValue> item) => Read(item, () => new UsageEpoch(
        item["r"].S, Number(item, "n"), ReadTime(item, "s"), Number(item, "d"), ReadTime(item, "t"),
        Number(item, "f") != 0));

    private static Dictionary<string, AttributeValue> WriteSum(Dictionary<string, AttributeValue> item, UsageSum sum)
    {
        item["l"] = Number((int)sum.Lane);
        item["c"] = Number((int)sum.Class);
        item["a"] = Number(sum.Answers);
        item["b"] = Number(sum.Billable);
        item["i"] = Number(sum.BytesIn);
        item["o"] = Number(sum.BytesOut);
        item["p"] = Number(sum.Pixels);
        return item;
    }

    private static UsageSum ReadSum(Dictionary<string, AttributeValue> item, string tenant, long minute) => new()
    {
        Tenant = tenant,
        Minute = MinuteRange.GetMinuteStart(minute),
        Lane = (Lane)Number(item, "l"),
        Class = (UsageClass)Number(item, "c"),
        Answers = Number(item, "a"),
        Billable = Number(item, "b"),
        BytesIn = Number(item, "i"),
        BytesOut = Number(item, "o"),
        Pixels = Number(item, "p"),
    };

    private static ResultCounts? ReadCounts(Dictionary<string, AttributeValue> item)
    {
        if (!item.ContainsKey(Avif)) return null;
        var (avif, animation) = ((int)Number(item, Avif), (int)Number(item, Animation));
        return new ResultCounts((int)Number(item, "b") - avif - animation, avif, animation);
    }

    // Uses FNV-1a because, unlike string.GetHashCode, it returns the same value in every process.
    public static int GetShard(string tenant) => (int)(tenant.Aggregate(
        2166136261u, (hash, one) => (hash ^ one) * 16777619u) % TenantShards);

    private static Dictionary<string, AttributeValue> CreateItem(string partition, string sort) => new()
    {
        [Partition] = new AttributeValue { S = partition },
        [Sort] = new AttributeValue { S = sort },
    };

    private static T Read<T>(Dictionary<string, AttributeValue> item, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is KeyNotFoundException or FormatException or OverflowException
            or ArgumentException)
        {
            throw new UsageLedgerException(
                $"The usage ledger item '{item[Partition].S}' '{item[Sort].S}' has an unknown format. Upgrade Millrace "
                + "if a newer version wrote the item; otherwise, delete the item.",
                exception);
        }
    }

    private static string FormatDay(long minute) =>
        MinuteRange.GetMinuteStart(minute).ToString("yyyyMMdd", CultureInfo.InvariantCulture);

    private static DateTimeOffset ReadTime(Dictionary<string, AttributeValue> item, string name) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Number(item, name));

    private static long Number(Dictionary<string, AttributeValue> item, string name) =>
        long.Parse(item[name].N, NumberStyles.Integer, CultureInfo.InvariantCulture);

    private static AttributeValue Number(long number) =>
        new() { N = number.ToString(CultureInfo.InvariantCulture) };

    private static string FormatInvariant(FormattableString text) => FormattableString.Invariant(text);
}

/// <summary>An entry in the daily index of tenants that have usage.</summary>
/// <param name="Minute">The first minute of the day, in minutes since the Unix epoch.</param>
internal readonly record struct TenantDay(string Tenant, long Minute)
{
    public static TenantDay FromRow(LedgerRow row)
    {
        var minute = MinuteRange.ToMinuteNumber(row.Sum.Minute);
        return new TenantDay(row.Sum.Tenant, minute - (minute % MinuteRange.Day));
    }
}
