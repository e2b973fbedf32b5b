using System.Runtime.CompilerServices;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Retries;

namespace Millrace.Ledger.Dynamo;

/// <summary>Reads partitions page by page.</summary>
internal sealed class DynamoReads(AmazonDynamoDBClient client, StoreRetries tries, DynamoLedgerOptions options)
{
    // Of the first page, where whoever reads may want the beginning alone; each further one may have twice as many.
    private const int FirstItems = 250;

    private const string All = "pk = :pk";
    private const string Between = "pk = :pk AND sk BETWEEN :from AND :until";

    /// <summary>
    /// The items of a tenant's day, by minute. Read consistently: what a put has returned for is in it, so that the
    /// checkpoints of epochs that were read before hold for it.
    /// </summary>
    /// <param name="tenant">Whose.</param>
    /// <param name="minutes">All of one day.</param>
    /// <param name="isBeginning">Whether whoever reads may want no more than the beginning: pages grow then.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    public async IAsyncEnumerable<LedgerRow> DayAsync(
        string tenant, LedgerMinutes minutes, bool isBeginning,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = Request(DynamoItems.PartitionOf(tenant, minutes.From), Between);
        request.ConsistentRead = true;
        if (isBeginning) request.Limit = Math.Min(FirstItems, options.PageItems);

        // Of the end no item has the bare minute as its sort key, so that the range ends before it.
        request.ExpressionAttributeValues[":from"] = Text(DynamoItems.SortOf(minutes.From, isEnd: false));
        request.ExpressionAttributeValues[":until"] = Text(DynamoItems.SortOf(minutes.Until, isEnd: true));
        await foreach (var item in ItemsAsync(request, "read usage", cancellationToken))
        {
            foreach (var row in DynamoItems.Row(item, tenant, minutes.From).Parts()) yield return row;
        }
    }

    /// <summary>Who used something on a day.</summary>
    public async IAsyncEnumerable<string> TenantsAsync(
        long day, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var shard = 0; shard < DynamoItems.TenantShards; shard++)
        {
            var request = Request(DynamoItems.TenantsOf(day, shard), All);
            request.ConsistentRead = true;
            await foreach (var item in ItemsAsync(request, "list tenants", cancellationToken))
            {
                yield return item[DynamoItems.Sort].S;
            }
        }
    }

    /// <summary>All epochs. May be some time old: an older checkpoint is true too.</summary>
    public IAsyncEnumerable<Dictionary<string, AttributeValue>> EpochsAsync(CancellationToken cancellationToken) =>
        ItemsAsync(Request(DynamoItems.Epochs, All), "list epochs", cancellationToken);

    private async IAsyncEnumerable<Dictionary<string, AttributeValue>> ItemsAsync(
        QueryRequest request, string what, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        do
        {
            var page = await tries.RunAsync(
                what, silence => client.QueryAsync(request, silence.Token), cancellationToken);
            foreach (var item in page.Items ?? []) yield return item;
            request.ExclusiveStartKey = page.LastEvaluatedKey;
            request.Limit = Math.Min(request.Limit!.Value * 2, options.PageItems);
        }
        while (request.ExclusiveStartKey is { Count: > 0 });
    }

    private QueryRequest Request(string partition, string condition) => new()
    {
        TableName = options.Table,
        KeyConditionExpression = condition,
        ExpressionAttributeValues = new Dictionary<string, AttributeValue> { [":pk"] = Text(partition) },
        Limit = options.PageItems,
    };

    private static AttributeValue Text(string text) => new() { S = text };
}
