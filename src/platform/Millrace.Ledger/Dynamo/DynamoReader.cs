using System.Runtime.CompilerServices;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Retries;

namespace Millrace.Ledger.Dynamo;

/// <summary>Runs paginated queries against the ledger table.</summary>
internal sealed class DynamoReader(AmazonDynamoDBClient client, StoreRetryPolicy tries, DynamoLedgerOptions options)
{
    // Size of the first page when the caller may stop reading early. Each subsequent page is twice as large.
    private const int FirstItems = 250;

    private const string All = "pk = :pk";
    private const string One = "pk = :pk AND sk = :sk";
    private const string From = "pk = :pk AND sk >= :sk";
    private const string Between = "pk = :pk AND sk BETWEEN :from AND :until";

    /// <summary>
    /// Reads a tenant's rows for one day in chronological order. Uses strongly consistent reads, so the result includes
    /// all usage covered by checkpoints that were read earlier.
    /// </summary>
    /// <param name="minutes">The range to read, which must be within one day.</param>
    /// <param name="isBeginning">Whether to start with a small page because the caller may stop reading early.</param>
    public async IAsyncEnumerable<LedgerRow> ReadDayAsync(
        string tenant, MinuteRange minutes, bool isBeginning,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = CreateRequest(DynamoItems.GetUsagePartitionKey(tenant, minutes.From), Between);
        request.ConsistentRead = true;
        if (isBeginning) request.Limit = Math.Min(FirstItems, options.PageItems);

        // BETWEEN is inclusive, but every sort key has a suffix after the minute, so the end minute is excluded.
        request.ExpressionAttributeValues[":from"] = ToAttribute(
            DynamoItems.GetSortKeyPrefix(minutes.From, isEnd: false));
        request.ExpressionAttributeValues[":until"] = ToAttribute(
            DynamoItems.GetSortKeyPrefix(minutes.Until, isEnd: true));
        await foreach (var item in QueryItemsAsync(request, "read usage", cancellationToken))
        {
            foreach (var row in DynamoItems.ToRow(item, tenant, minutes.From).SplitByClass()) yield return row;
        }
    }

    /// <summary>Lists the tenants that have usage on a day.</summary>
    public async IAsyncEnumerable<string> ListTenantsAsync(
        long day, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var shard = 0; shard < DynamoItems.TenantShards; shard++)
        {
            await foreach (var item in ListIndexAsync(day, shard, cancellationToken))
            {
                yield return item[DynamoItems.Sort].S;
            }
        }
    }

    /// <summary>Lists the items in one shard of a day's tenant index.</summary>
    public IAsyncEnumerable<Dictionary<string, AttributeValue>> ListIndexAsync(
        long day, int shard, CancellationToken cancellationToken)
    {
        var request = CreateRequest(DynamoItems.GetTenantIndexKey(day, shard), All);
        request.ConsistentRead = true;
        return QueryItemsAsync(request, "list tenants", cancellationToken);
    }

    /// <summary>Returns a tenant's item in a day's index, or null if the tenant has no usage on that day.</summary>
    public ValueTask<Dictionary<string, AttributeValue>?> FindIndexItemAsync(
        string tenant, long day, CancellationToken cancellationToken)
    {
        // GetItem would require another permission.
        var request = CreateRequest(DynamoItems.GetTenantIndexKey(day, DynamoItems.GetShard(tenant)), One);
        request.ConsistentRead = true;
        request.ExpressionAttributeValues[":sk"] = ToAttribute(tenant);
        return QueryItemsAsync(request, "read daily totals", cancellationToken).FirstOrDefaultAsync(cancellationToken);
    }

    /// <summary>Returns the highest watermark, or 0 if no daily totals have been computed.</summary>
    public ValueTask<long> ReadWatermarkAsync(CancellationToken cancellationToken)
    {
        var request = CreateRequest(DynamoItems.Watermarks, All);
        request.ConsistentRead = true;
        return QueryItemsAsync(request, "read the watermarks", cancellationToken).Select(DynamoItems.ToWatermark)
            .DefaultIfEmpty().MaxAsync(cancellationToken: cancellationToken);
    }

    /// <summary>
    /// Lists the current checkpoints. Uses eventually consistent reads, which is safe because a stale checkpoint only
    /// understates the progress.
    /// </summary>
    public IAsyncEnumerable<Dictionary<string, AttributeValue>> ListEpochsAsync(CancellationToken cancellationToken) =>
        QueryItemsAsync(CreateRequest(DynamoItems.Epochs, All), "list epochs", cancellationToken);

    /// <summary>Lists the archived checkpoints of the epochs that ended in a given minute or later.</summary>
    public IAsyncEnumerable<Dictionary<string, AttributeValue>> ListArchivedEpochsAsync(
        DateTimeOffset from, CancellationToken cancellationToken)
    {
        var request = CreateRequest(DynamoItems.ArchivedEpochs, From);
        request.ConsistentRead = true;
        request.ExpressionAttributeValues[":sk"] = ToAttribute(DynamoItems.GetArchiveSortKeyPrefix(from));
        return QueryItemsAsync(request, "list epochs", cancellationToken);
    }

    private async IAsyncEnumerable<Dictionary<string, AttributeValue>> QueryItemsAsync(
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

    private QueryRequest CreateRequest(string partition, string condition) => new()
    {
        TableName = options.Table,
        KeyConditionExpression = condition,
        ExpressionAttributeValues = new Dictionary<string, AttributeValue> { [":pk"] = ToAttribute(partition) },
        Limit = options.PageItems,
    };

    private static AttributeValue ToAttribute(string text) => new() { S = text };
}
