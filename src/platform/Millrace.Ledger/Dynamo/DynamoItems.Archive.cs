using Amazon.DynamoDBv2.Model;

namespace Millrace.Ledger.Dynamo;

/// <content>The items and attributes of <see cref="CheckpointArchive"/>.</content>
internal static partial class DynamoItems
{
    /// <summary>The partition key of the archived checkpoints.</summary>
    public const string ArchivedEpochs = "f";

    private const string EndMark = "m";

    /// <summary>Returns the minute in which an epoch's end was first noticed, or null if it is not marked.</summary>
    public static long? GetEndMark(Dictionary<string, AttributeValue> item) =>
        item.ContainsKey(EndMark) ? Read(item, () => Number(item, EndMark)) : null;

    public static Dictionary<string, AttributeValue> WithEndMark(
        Dictionary<string, AttributeValue> item, long minute) => new(item) { [EndMark] = Number(minute) };

    public static string GetArchiveSortKeyPrefix(DateTimeOffset end) =>
        FormatInvariant($"{end.UtcDateTime:yyyyMMddHHmm}");

    public static Dictionary<string, AttributeValue> ToArchivedItem(Dictionary<string, AttributeValue> item) =>
        new(item)
        {
            [Partition] = new() { S = ArchivedEpochs },
            [Sort] = new() { S = $"{GetArchiveSortKeyPrefix(ToEpoch(item).Reaches)}#{item[Sort].S}" },
        };

    public static Dictionary<string, AttributeValue> ToKey(Dictionary<string, AttributeValue> item) =>
        CreateItem(item[Partition].S, item[Sort].S);
}
