using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>
/// The single writer for a database file, using group commit. Queued changes are applied in order and committed in one
/// transaction, so they share one disk sync. A transaction is not synced if none of its changes requires that; the next
/// synced transaction also makes it durable, because both are in the same write-ahead log. The writer uses a dedicated
/// thread so that a stalled disk does not block the thread pool.
/// </summary>
public abstract class GroupCommitWriter : IAsyncDisposable
{
    private readonly Channel<Change> _changes;
    private readonly SqliteConnection _connection;
    private readonly int _batchSizeMax;
    private readonly Thread _thread;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Exception? _fault;
    private volatile bool _isClosed;
    private bool? _isSyncing;

    /// <summary>Starts the writer thread, which has exclusive use of the connection from now on.</summary>
    /// <param name="name">The thread name.</param>
    /// <param name="togetherMax">
    /// Maximum number of changes per transaction. Larger batches have diminishing returns.
    /// </param>
    /// <param name="waitingMax">Maximum number of queued changes.</param>
    protected GroupCommitWriter(SqliteConnection connection, string name, int togetherMax, int waitingMax)
    {
        (_connection, _batchSizeMax) = (connection, togetherMax);

        // Synchronous continuations let the caller wake the writer thread directly, even if the thread pool is busy.
        _changes = Channel.CreateBounded<Change>(
            new BoundedChannelOptions(waitingMax) { SingleReader = true, AllowSynchronousContinuations = true });
        _thread = new Thread(RunWriterLoop) { IsBackground = true, Name = name };
        _thread.Start();
    }

    /// <summary>The error of the last transaction, or null if it succeeded.</summary>
    public Exception? Fault => _fault;

    /// <summary>Whether the last transaction was synced to disk.</summary>
    public bool WasSynced => _isSyncing == true;

    /// <summary>
    /// Queues a change and waits until it is committed with the requested durability. If the queue is full, the method
    /// first waits for capacity.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait. The change may still be committed.</param>
    /// <exception cref="ObjectDisposedException">The writer is closed.</exception>
    public async Task<T> ExecuteAsync<T>(Change<T> change, CancellationToken cancellationToken)
    {
        try
        {
            await _changes.Writer.WriteAsync(change, cancellationToken);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ChannelClosedException)
        {
            change.Failed?.Invoke();
            ObjectDisposedException.ThrowIf(exception is ChannelClosedException, this);
            throw;
        }
        return await change.Done.WaitAsync(cancellationToken);
    }

    /// <summary>Stops accepting changes, commits the queued changes and ends the writer thread.</summary>
    public async ValueTask DisposeAsync()
    {
        Close();
        await _ended.Task;
        GC.SuppressFinalize(this);
    }

    /// <summary>Queues a change without waiting. Returns false if the queue is full.</summary>
    protected bool TryAdd(Change change)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        return _changes.Writer.TryWrite(change);
    }

    /// <summary>Stops accepting changes and waits up to the timeout for the queued changes to be committed.</summary>
    protected void Close(TimeSpan timeout)
    {
        Close();
        _thread.Join(timeout);
    }

    /// <summary>Translates a SQLite error into the exception that callers receive.</summary>
    /// <param name="mayBeStored">Whether the error occurred during the commit, so that the outcome is unknown.</param>
    protected abstract Exception TranslateException(SqliteException exception, bool mayBeStored);

    /// <summary>Called before each transaction. An override may fail changes and remove them from the batch.</summary>
    protected virtual void PrepareBatch(List<Change> together)
    {
    }

    /// <summary>
    /// Called after each commit attempt, when <see cref="Fault"/> is up to date but before callers are notified.
    /// </summary>
    protected virtual void OnCommitAttempted()
    {
    }

    /// <summary>Called on the writer thread after the last transaction.</summary>
    protected virtual void CloseFile()
    {
    }

    /// <summary>
    /// Runs an action that manages its own transactions. On a SQLite error, any open transaction is rolled back.
    /// </summary>
    /// <returns>The error, or null on success.</returns>
    protected Exception? TryRun(Action act) => TryRun(act, () => false);

    private void Close()
    {
        _isClosed = true;
        _changes.Writer.TryComplete();
    }

    private Exception? TryRun(Action act, Func<bool> mayBeStored)
    {
        try
        {
            act();
            return null;
        }
        catch (SqliteException exception)
        {
            // SQLite rolls back automatically after some errors.
            if (_connection.IsInTransaction()) TryExecute("ROLLBACK");
            return TranslateException(exception, mayBeStored());
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Any exception must fail the callers that are waiting.")]
    private void RunWriterLoop()
    {
        var together = new List<Change>(_batchSizeMax);
        try
        {
            // Blocking is acceptable because this is a dedicated thread.
            while (_changes.Reader.WaitToReadAsync().AsTask().GetAwaiter().GetResult())
            {
                while (together.Count < _batchSizeMax && _changes.Reader.TryRead(out var change)) together.Add(change);
                Commit(together);
                together.Clear();
            }
            CloseFile();
        }
        catch (Exception exception)
        {
            _fault = new IOException($"The database writer stopped unexpectedly: {exception.Message}", exception);
            Close();
            while (_changes.Reader.TryRead(out var change)) together.Add(change);
            together.ForEach(change => change.Fail(_fault));
        }
        _ended.SetResult();
    }

    private void Commit(List<Change> together)
    {
        PrepareBatch(together);
        if (together.Count == 0) return;
        if (TryCommit(together) is { } failure)
        {
            if (failure.InnerException is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_FULL })
                CommitIndividually(together);
            else together.ForEach(change => change.Fail(failure));
        }
    }

    // When the disk is full, changes are committed individually so that a large change does not block the others,
    // especially those that free space. The checkpoint usually frees most of the write-ahead log, which contains every
    // written version of a page.
    private void CommitIndividually(List<Change> changes)
    {
        TryExecute("PRAGMA wal_checkpoint(TRUNCATE)");
        foreach (var change in changes)
        {
            if (TryCommit([change]) is { } failure) change.Fail(failure);
        }
    }

    private Exception? TryCommit(List<Change> together)
    {
        var mayBeStored = false;
        _fault = TryRun(
            () =>
            {
                SetSynchronousMode(together.Exists(change => change.IsSynced));
                _connection.Execute("BEGIN IMMEDIATE");
                together.ForEach(change => change.Run());
                mayBeStored = true;
                _connection.Execute("COMMIT");
            },
            () => mayBeStored);
        OnCommitAttempted();
        if (_fault is null) together.ForEach(change => change.Succeed());
        return _fault;
    }

    private void SetSynchronousMode(bool syncs)
    {
        if (_isSyncing == syncs) return;
        _connection.Execute(syncs ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
        _isSyncing = syncs;
    }

    // Runs a best-effort recovery statement.
    private void TryExecute(string sql)
    {
        try
        {
            _connection.Execute(sql);
        }
        catch (SqliteException)
        {
            // If recovery failed, the next transaction reports the underlying problem.
        }
    }
}
