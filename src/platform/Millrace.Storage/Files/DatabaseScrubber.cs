namespace Millrace.Storage.Files;

/// <summary>Removes the remains of deleted rows from the database's files, while other writes continue.</summary>
/// <remarks>
/// SQLite overwrites a deleted row and a freed page. But when it moves a row to another page, it can leave a copy in
/// the unused part of the previous page. Moving every row to the end of the table frees those pages.
/// </remarks>
internal sealed class DatabaseScrubber(ObjectDatabase database, ObjectWriter writer, DiskThreads disk) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private long _started;
    private long _completed;

    /// <summary>Shrinks the database and empties its log. Returns false if a reader still needs the log.</summary>
    public async Task<bool> TryCompactAsync(CancellationToken cancellationToken)
    {
        await RepeatAsync(table => table.ReleaseFreePages(), cancellationToken);
        return await disk.RunAsync(database.TryTruncateLog, cancellationToken);
    }

    /// <summary>Rewrites all rows, and compacts the database. Callers that wait together share one run.</summary>
    public async Task<bool> TryScrubAsync(CancellationToken cancellationToken)
    {
        var earlier = Volatile.Read(ref _started);
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_completed > earlier) return true;
            var run = Interlocked.Increment(ref _started);
            if (!await TryRewriteAsync(cancellationToken)) return false;
            _completed = run;
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task<bool> TryRewriteAsync(CancellationToken cancellationToken)
    {
        // While a backup is reading, the log would grow by the size of the database.
        if (!await disk.RunAsync(database.TryTruncateLog, cancellationToken)) return false;
        var lastId = await writer.ExecuteAsync(table => table.FindLastId(), bytes: 0, cancellationToken);
        await RepeatAsync(table => table.MoveToEnd(lastId), cancellationToken);
        return await TryCompactAsync(cancellationToken);
    }

    private async Task RepeatAsync(Func<ObjectTable, bool> step, CancellationToken cancellationToken)
    {
        bool hasMore;
        do hasMore = await writer.ExecuteAsync(step, bytes: 0, cancellationToken);
        while (hasMore);
    }
}
