using Amazon.DynamoDBv2.Model;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// Moves the checkpoints of ended epochs to a partition that is sorted by time. Every usage query reads the partition
/// of the current checkpoints, which would otherwise grow with each restart.
/// </summary>
internal sealed class CheckpointArchive(DynamoReader reader, DynamoWriter writer)
{
    // How long a final checkpoint stays in place. It rejects delayed earlier checkpoints, which would reopen the epoch.
    private const long DelayMinutes = MinuteRange.Day;

    /// <summary>
    /// Lists the current checkpoints, and then the archived ones. In this order, a concurrent move cannot hide one.
    /// </summary>
    public IAsyncEnumerable<UsageEpoch> ListAllAsync(DateTimeOffset endedAfter, CancellationToken cancellationToken) =>
        reader.ListEpochsAsync(cancellationToken).Concat(reader.ListArchivedEpochsAsync(endedAfter, cancellationToken))
            .Select(DynamoItems.ToEpoch).Where(epoch => !epoch.HasEnded || epoch.Reaches >= endedAfter)
            .DistinctBy(epoch => (epoch.Recorder, epoch.Epoch));

    /// <summary>Marks newly ended checkpoints, and moves those that were marked at least a day ago.</summary>
    /// <param name="now">The current minute.</param>
    /// <exception cref="UsageLedgerException">A request failed. The next call completes the work.</exception>
    public async Task MoveEndedAsync(long now, CancellationToken cancellationToken)
    {
        var ended = reader.ListEpochsAsync(cancellationToken).Where(item => DynamoItems.ToEpoch(item).HasEnded);
        await foreach (var items in ended.Chunk(DynamoWriter.ItemsMax))
        {
            var due = items.Where(item => now - DynamoItems.GetEndMark(item) >= DelayMinutes).ToList();
            var marked = items.Where(item => DynamoItems.GetEndMark(item) is null)
                .Select(item => DynamoItems.WithEndMark(item, now));
            await writer.PutAsync(marked.Concat(due.Select(DynamoItems.ToArchivedItem)), cancellationToken);
            await writer.WriteAsync(
                due.Select(item => new WriteRequest(new DeleteRequest(DynamoItems.ToKey(item)))), cancellationToken);
        }
    }
}
