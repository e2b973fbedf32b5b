using Amazon.DynamoDBv2.Model;
using Millrace.Core.Usage;
using Millrace.Ledger.Dynamo;
using Millrace.Ledger.Sqlite;

namespace Millrace.Ledger.Import;

/// <summary>
/// Copies the ledger of a single server, which can be running, to one that no role uses yet. Rows keep their keys, so
/// exports keep their IDs. Methods throw <see cref="UsageLedgerException"/> if a ledger fails. Thread-safe.
/// </summary>
/// <param name="folder">The directory of the server's ledger.</param>
public sealed class LedgerImport(string folder, DynamoLedger target)
{
    private readonly SqliteLedgerReader _source = new(folder);

    /// <summary>Checks that the target has no usage of its own. Returns whether it has an earlier copy.</summary>
    public async Task<bool> CheckAsync(CancellationToken cancellationToken)
    {
        if (_source.FindUnknownTable() is { } table)
            throw new UsageLedgerException($"The server's ledger has the table '{table}', which cannot be moved.");
        await target.EnsureTableAsync(cancellationToken);
        var own = await _source.ListEpochsAsync(DateTimeOffset.UnixEpoch, cancellationToken)
            .Select(epoch => epoch.Recorder).ToHashSetAsync(cancellationToken: cancellationToken);
        var found = await ListTargetEpochsAsync(cancellationToken);
        if (found.Find(epoch => epoch.Delivered > 0 && !own.Contains(epoch.Recorder)) is not { } foreign)
            return found.Exists(epoch => own.Contains(epoch.Recorder));
        throw new UsageLedgerException(
            $"The region's ledger has usage of its own, from '{foreign.Recorder}'. Use another table. To discard that "
            + "usage, stop the roles, and delete the table.");
    }

    /// <summary>Copies the checkpoints, and reads them back.</summary>
    public async Task CopyEpochsAsync(CancellationToken cancellationToken)
    {
        var epochs = await _source.ListEpochsAsync(DateTimeOffset.UnixEpoch, cancellationToken)
            .ToListAsync(cancellationToken);
        foreach (var epoch in epochs.Except(await ListTargetEpochsAsync(cancellationToken)))
            await target.PutEpochAsync(epoch, cancellationToken);
        if (epochs.Except(await ListTargetEpochsAsync(cancellationToken)).FirstOrDefault() is { } other)
            throw CreateMismatch($"the checkpoint of '{other.Recorder}'");
    }

    /// <summary>Lists the days that have usage.</summary>
    public List<LedgerDay> ListDays() => _source.ListDays();

    /// <summary>Makes the target's rows of a day equal to the server's, and reads them back.</summary>
    public async Task CopyAsync(LedgerDay day, CancellationToken cancellationToken)
    {
        var minutes = new MinuteRange(day.Minute, day.Minute + MinuteRange.Day);
        var rows = _source.ReadRows(day.Tenant, minutes).ToHashSet();
        var copied = await ReadTargetAsync();

        // The server merges old rows, whose earlier copies would then count twice.
        var deletions = copied.Except(rows).Select(row => new WriteRequest(new DeleteRequest(DynamoItems.ToKey(row))));
        foreach (var chunk in deletions.Chunk(DynamoWriter.ItemsMax))
            await target.Writer.WriteAsync(chunk, cancellationToken);
        await target.Writer.RunAsync($"{day}", [.. rows.Except(copied)], cancellationToken);
        if (!rows.SetEquals(await ReadTargetAsync())) throw CreateMismatch($"the usage of {day.Tenant}");

        ValueTask<List<LedgerRow>> ReadTargetAsync() => target.Reader
            .ReadDayAsync(day.Tenant, minutes, isBeginning: false, cancellationToken).ToListAsync(cancellationToken);
    }

    private ValueTask<List<UsageEpoch>> ListTargetEpochsAsync(CancellationToken cancellationToken) =>
        target.ListEpochsAsync(DateTimeOffset.UnixEpoch, cancellationToken).ToListAsync(cancellationToken);

    private static UsageLedgerException CreateMismatch(string what) => new(
        $"In the region's ledger, {what} differs from the server's. Check that nothing else writes to the table. If "
        + "the server was restored since the last copy, delete the table.");
}
