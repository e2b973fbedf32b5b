using System.Collections.Concurrent;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Retries;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// Puts rows, and before them the names of tenants that are new to a day, so that whoever reads everybody's finds them.
/// What was put of a batch that was given up is remembered: a table that takes fewer rows a minute than a batch has
/// would never have all of it otherwise.
/// </summary>
internal sealed class DynamoWrites(AmazonDynamoDBClient client, StoreRetries tries, DynamoLedgerOptions options)
{
    /// <summary>Most items of one request, as the API has it; ours have 0.3 KB, of 400 that one may have.</summary>
    public const int ItemsMax = 25;

    /// <summary>Names that are remembered as written; beyond it all are forgotten and written again.</summary>
    private const int KnownMax = 200_000;

    /// <summary>Batches that were begun; beyond it all are forgotten and written from their beginning.</summary>
    private const int BegunMax = 64;

    private readonly Lock _lock = new();
    private readonly HashSet<TenantDay> _known = [];

    // By batch the places of its chunks that are stored: equal batches have equal rows in the same order.
    private readonly Dictionary<string, ConcurrentDictionary<int, bool>> _begun = [];

    /// <summary>Puts all of it; each item is written over itself.</summary>
    /// <param name="batch">Names the batch: equal for equal rows alone.</param>
    /// <param name="rows">All of it.</param>
    /// <param name="cancellationToken">Gives it up; another call goes on where it was.</param>
    public async Task RunAsync(
        string batch, IReadOnlyCollection<LedgerRow> rows, CancellationToken cancellationToken)
    {
        await EachAsync(Unknown(rows).Chunk(ItemsMax), PutDaysAsync, cancellationToken);
        var stored = Begin(batch);
        var left = rows.Chunk(ItemsMax).Index().Where(chunk => !stored.ContainsKey(chunk.Index));
        await EachAsync(left, PutRowsAsync, cancellationToken);
        lock (_lock) _begun.Remove(batch);

        async Task PutDaysAsync(TenantDay[] days, CancellationToken token)
        {
            await PutAsync(days.Select(day => DynamoItems.OfTenant(day, options.Keep)), token);
            Remember(days);
        }

        async Task PutRowsAsync((int Index, LedgerRow[] Rows) chunk, CancellationToken token)
        {
            await PutAsync(chunk.Rows.Select(row => DynamoItems.Of(row, options.Keep)), token);
            stored[chunk.Index] = true;
        }
    }

    private Task EachAsync<T>(
        IEnumerable<T> chunks, Func<T, CancellationToken, Task> put, CancellationToken cancellationToken)
    {
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = options.WritesAtOnce,
            CancellationToken = cancellationToken,
        };
        return Parallel.ForEachAsync(chunks, parallel, async (chunk, token) => await put(chunk, token));
    }

    private async Task PutAsync(
        IEnumerable<Dictionary<string, AttributeValue>> items, CancellationToken cancellationToken)
    {
        var left = items.Select(item => new WriteRequest(new PutRequest(item))).ToList();
        await tries.RunAsync("store a batch", TryAsync, cancellationToken);

        async Task<Progress> TryAsync(SilenceLimit silence)
        {
            var request = new BatchWriteItemRequest(
                new Dictionary<string, List<WriteRequest>> { [options.Table] = left });
            var answer = await client.BatchWriteItemAsync(request, silence.Token);
            var unprocessed = answer.UnprocessedItems?.GetValueOrDefault(options.Table) ?? [];
            if (unprocessed.Count == 0) return Progress.Done;
            var progress = unprocessed.Count < left.Count ? Progress.Some : Progress.None;
            left = unprocessed;
            return progress;
        }
    }

    private ConcurrentDictionary<int, bool> Begin(string batch)
    {
        lock (_lock)
        {
            if (_begun.TryGetValue(batch, out var stored)) return stored;
            if (_begun.Count == BegunMax) _begun.Clear();
            return _begun[batch] = new ConcurrentDictionary<int, bool>();
        }
    }

    private List<TenantDay> Unknown(IReadOnlyCollection<LedgerRow> rows)
    {
        lock (_lock) return [.. rows.Select(TenantDay.Of).Distinct().Where(day => !_known.Contains(day))];
    }

    private void Remember(TenantDay[] days)
    {
        lock (_lock)
        {
            if (_known.Count + days.Length > KnownMax) _known.Clear();
            _known.UnionWith(days);
        }
    }
}
