using System.Collections.Concurrent;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Retries;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// Writes usage rows. Tenants are added to the daily index first, so that a read of all tenants finds every row. The
/// progress of an interrupted batch is remembered; otherwise, a throttled table might never store a large batch within
/// the timeout.
/// </summary>
internal sealed class DynamoWriter(
    AmazonDynamoDBClient client, DynamoReader reader, StoreRetryPolicy tries, DynamoLedgerOptions options)
{
    /// <summary>
    /// The API's limit on items per batch write. Ledger items are about 0.3 KB, far below the 400 KB item limit.
    /// </summary>
    public const int ItemsMax = 25;

    /// <summary>
    /// Maximum number of cached tenant index entries. When the cache is full, it is cleared and entries are written
    /// again.
    /// </summary>
    private const int KnownMax = 200_000;

    /// <summary>
    /// Maximum number of tracked incomplete batches. At the limit, all progress is discarded and the batches restart.
    /// </summary>
    private const int BegunMax = 64;

    private readonly Lock _lock = new();
    private readonly HashSet<TenantDay> _known = [];
    private readonly Dictionary<string, BatchProgress> _begun = [];

    /// <summary>
    /// Writes all rows of a batch. If the call is cancelled or fails, the next call for the batch resumes the work.
    /// </summary>
    /// <param name="batch">A key that uniquely identifies the batch's content.</param>
    public async Task RunAsync(
        string batch, IReadOnlyCollection<LedgerRow> rows, CancellationToken cancellationToken)
    {
        await ForEachChunkAsync(GetUnindexedTenants(rows).Chunk(ItemsMax), PutDaysAsync, cancellationToken);
        var stored = GetProgress(batch);
        var left = rows.Chunk(ItemsMax).Index().Where(chunk => !stored.Chunks.ContainsKey(chunk.Index));
        await ForEachChunkAsync(left, PutRowsAsync, cancellationToken);

        // Rewriting an index item discards its daily totals. The watermark must be read after the rows are stored.
        var watermark = MinuteRange.GetMinuteStart(await reader.ReadWatermarkAsync(cancellationToken));
        var outdated = rows.Where(row => row.Sum.Minute < watermark).Select(TenantDay.FromRow).Distinct()
            .Where(day => !stored.Days.ContainsKey(day));
        await ForEachChunkAsync(outdated.Chunk(ItemsMax), InvalidateAsync, cancellationToken);
        lock (_lock) _begun.Remove(batch);

        async Task PutDaysAsync(TenantDay[] days, CancellationToken token)
        {
            await PutAsync(days.Select(day => DynamoItems.ToTenantIndexItem(day, options.Keep)), token);
            MarkIndexed(days);
        }

        async Task InvalidateAsync(TenantDay[] days, CancellationToken token)
        {
            await PutDaysAsync(days, token);
            foreach (var day in days) stored.Days[day] = true;
        }

        async Task PutRowsAsync((int Index, LedgerRow[] Rows) chunk, CancellationToken token)
        {
            await PutAsync(chunk.Rows.Select(row => DynamoItems.ToItem(row, options.Keep)), token);
            stored.Chunks[chunk.Index] = true;
        }
    }

    /// <summary>
    /// Stores one item. Returns false if the request's condition was not met, which can also mean that an earlier
    /// attempt stored the item and its response was lost.
    /// </summary>
    /// <param name="createRequest">Called for each attempt.</param>
    public Task<bool> TryPutAsync(
        string operation, Func<PutItemRequest> createRequest, CancellationToken cancellationToken) =>
        tries.RunAsync(operation, async timeout =>
        {
            try
            {
                await client.PutItemAsync(createRequest(), timeout.Token);
                return true;
            }
            catch (ConditionalCheckFailedException)
            {
                return false;
            }
        }, cancellationToken);

    private Task ForEachChunkAsync<T>(
        IEnumerable<T> chunks, Func<T, CancellationToken, Task> put, CancellationToken cancellationToken)
    {
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = options.WritesAtOnce,
            CancellationToken = cancellationToken,
        };
        return Parallel.ForEachAsync(chunks, parallel, async (chunk, token) => await put(chunk, token));
    }

    /// <summary>Stores up to <see cref="ItemsMax"/> items.</summary>
    public Task PutAsync(IEnumerable<Dictionary<string, AttributeValue>> items, CancellationToken cancellationToken) =>
        WriteAsync(items.Select(item => new WriteRequest(new PutRequest(item))), cancellationToken);

    /// <summary>Stores or deletes up to <see cref="ItemsMax"/> items.</summary>
    public async Task WriteAsync(IEnumerable<WriteRequest> requests, CancellationToken cancellationToken)
    {
        var left = requests.ToList();
        if (left.Count == 0) return;
        await tries.RunAsync("store a batch", TryAsync, cancellationToken);

        async Task<AttemptProgress> TryAsync(InactivityTimeout silence)
        {
            var request = new BatchWriteItemRequest(
                new Dictionary<string, List<WriteRequest>> { [options.Table] = left });
            var answer = await client.BatchWriteItemAsync(request, silence.Token);
            var unprocessed = answer.UnprocessedItems?.GetValueOrDefault(options.Table) ?? [];
            if (unprocessed.Count == 0) return AttemptProgress.Done;
            var progress = unprocessed.Count < left.Count ? AttemptProgress.Some : AttemptProgress.None;
            left = unprocessed;
            return progress;
        }
    }

    private BatchProgress GetProgress(string batch)
    {
        lock (_lock)
        {
            if (_begun.TryGetValue(batch, out var stored)) return stored;
            if (_begun.Count == BegunMax) _begun.Clear();
            return _begun[batch] = new BatchProgress();
        }
    }

    private List<TenantDay> GetUnindexedTenants(IReadOnlyCollection<LedgerRow> rows)
    {
        lock (_lock) return [.. rows.Select(TenantDay.FromRow).Distinct().Where(day => !_known.Contains(day))];
    }

    private void MarkIndexed(TenantDay[] days)
    {
        lock (_lock)
        {
            if (_known.Count + days.Length > KnownMax) _known.Clear();
            _known.UnionWith(days);
        }
    }

    private sealed class BatchProgress
    {
        /// <summary>The indexes of the stored chunks. A retried batch has the same rows in the same order.</summary>
        public ConcurrentDictionary<int, bool> Chunks { get; } = new();

        /// <summary>The days whose totals were invalidated after all rows had been stored.</summary>
        public ConcurrentDictionary<TenantDay, bool> Days { get; } = new();
    }
}
