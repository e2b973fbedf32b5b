using Amazon.DynamoDBv2.Model;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <content>The items and attributes of <see cref="DailyTotals"/>.</content>
internal static partial class DynamoItems
{
    /// <summary>The partition key of the watermarks. No stored total covers a minute at or after a watermark.</summary>
    public const string Watermarks = "w";

    /// <summary>The attribute with the minute at which a watermark stands or a day's totals end.</summary>
    public const string Until = "u";

    /// <summary>The attribute of a tenant index item that shows that no writer has reset the item.</summary>
    public const string Token = "k";

    /// <summary>The attribute that the checkpoints of release 0.3 and earlier lack.</summary>
    public const string InvalidatesTotals = "v";

    private const string LegacyRecords = "g";
    private const string Sums = "z";

    public static Dictionary<string, AttributeValue> ToWatermarkItem(int shard, long until)
    {
        var item = CreateItem(Watermarks, FormatInvariant($"{shard}"));
        item[Until] = Number(until);
        return item;
    }

    public static long ToWatermark(Dictionary<string, AttributeValue> item) => Read(item, () => Number(item, Until));

    /// <summary>Returns a copy of a tenant index item with the given totals.</summary>
    public static Dictionary<string, AttributeValue> WithTotals(
        Dictionary<string, AttributeValue> item, DayTotals totals) => new(item)
        {
            [Until] = Number(totals.Until),
            [LegacyRecords] = Number(totals.LegacyRecords),
            [Sums] = new() { L = [.. totals.Sums.Select(sum => new AttributeValue { M = WriteSum([], sum) })] },
        };

    /// <summary>Reads the totals in a tenant index item. Missing or outdated totals cover no minutes.</summary>
    /// <param name="legacyRecords">The current value of <see cref="DayTotals.LegacyRecords"/>.</param>
    public static DayTotals ToTotals(Dictionary<string, AttributeValue> item, long day, long legacyRecords) =>
        Read(item, () =>
        {
            var empty = new DayTotals(item[Sort].S, day, legacyRecords, []);
            if (!item.TryGetValue(Sums, out var sums) || Number(item, LegacyRecords) != legacyRecords) return empty;
            return empty with
            {
                Until = Number(item, Until),
                Sums = [.. sums.L.Select(sum => ReadSum(sum.M, empty.Tenant, day))],
            };
        });
}

/// <summary>A tenant's totals by lane and class from the start of a day.</summary>
/// <param name="Until">The first minute that is not included.</param>
/// <param name="LegacyRecords">
/// The number of records that recorders of release 0.3 and earlier had delivered when the totals were computed. Those
/// recorders do not invalidate totals, so the totals are valid only while this number is unchanged.
/// </param>
internal sealed record DayTotals(string Tenant, long Until, long LegacyRecords, IReadOnlyList<UsageSum> Sums);
