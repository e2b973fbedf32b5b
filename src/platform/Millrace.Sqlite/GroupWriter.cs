using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>
/// The one writer that a process has for a file: takes changes in the order in which they come and commits as many as
/// wait together, so that a sync of the disk is shared. A transaction in which nothing need outlive the power is not
/// synced; the next one that is syncs it too, as both stand in one log. It has a thread of its own: a disk that hangs
/// holds up nobody else's.
/// </summary>
public abstract class GroupWriter : IAsyncDisposable
{
    private readonly Channel<Change> _changes;
    private readonly SqliteConnection _connection;
    private readonly int _togetherMax;
    private readonly Thread _thread;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Exception? _fault;
    private volatile bool _isClosed;
    private bool? _isSyncing;

    /// <summary>Starts the writer, which alone uses the connection from now on.</summary>
    /// <param name="connection">To the file.</param>
    /// <param name="name">Of its thread.</param>
    /// <param name="togetherMax">Most changes of one transaction: beyond some the sync is a small part of it.</param>
    /// <param name="waitingMax">Most changes that wait.</param>
    protected GroupWriter(SqliteConnection connection, string name, int togetherMax, int waitingMax)
    {
        (_connection, _togetherMax) = (connection, togetherMax);

        // Whoever brings a change wakes the thread himself, also when the pool's are all busy.
        _changes = Channel.CreateBounded<Change>(
            new BoundedChannelOptions(waitingMax) { SingleReader = true, AllowSynchronousContinuations = true });
        _thread = new Thread(Work) { IsBackground = true, Name = name };
        _thread.Start();
    }

    /// <summary>Why the last transaction failed; null when it did not.</summary>
    public Exception? Fault => _fault;

    /// <summary>Whether the last transaction waited for the disk.</summary>
    public bool WasSynced => _isSyncing == true;

    /// <summary>
    /// Makes a change, and waits for room when too many do; returns once it is committed: as safe as it asks to be.
    /// </summary>
    /// <param name="change">What to do.</param>
    /// <param name="cancellationToken">Abandons the wait; the change may still be made.</param>
    /// <exception cref="ObjectDisposedException">The writer was closed before.</exception>
    public async Task<T> DoAsync<T>(Change<T> change, CancellationToken cancellationToken)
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

    /// <summary>Takes no more, commits what waits, and ends.</summary>
    public async ValueTask DisposeAsync()
    {
        Close();
        await _ended.Task;
        GC.SuppressFinalize(this);
    }

    /// <summary>Has a change made; false when too many wait.</summary>
    protected bool TryAdd(Change change)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        return _changes.Writer.TryWrite(change);
    }

    /// <summary>Takes no more, and waits so long until what waits is committed.</summary>
    protected void Close(TimeSpan timeout)
    {
        Close();
        _thread.Join(timeout);
    }

    /// <summary>A failure as callers see it.</summary>
    /// <param name="exception">What SQLite has said.</param>
    /// <param name="mayBeStored">Whether nobody knows.</param>
    protected abstract Exception Explain(SqliteException exception, bool mayBeStored);

    /// <summary>Before each transaction: may fail changes, and take them out.</summary>
    protected virtual void Prepare(List<Change> together)
    {
    }

    /// <summary>After each try to commit, before its callers are answered: <see cref="Fault"/> is set.</summary>
    protected virtual void Report()
    {
    }

    /// <summary>On the writer's thread, after the last transaction.</summary>
    protected virtual void CloseFile()
    {
    }

    /// <summary>Does something in transactions of its own; what it leaves open is rolled back.</summary>
    /// <returns>Why it could not be done; null when it was.</returns>
    protected Exception? Try(Action act) => Try(act, () => false);

    private void Close()
    {
        _isClosed = true;
        _changes.Writer.TryComplete();
    }

    private Exception? Try(Action act, Func<bool> mayBeStored)
    {
        try
        {
            act();
            return null;
        }
        catch (SqliteException exception)
        {
            // SQLite rolls back by itself after some errors.
            if (_connection.IsInTransaction()) TryExecute("ROLLBACK");
            return Explain(exception, mayBeStored());
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever bug ends the writer, nobody waits for it.")]
    private void Work()
    {
        var together = new List<Change>(_togetherMax);
        try
        {
            // Blocks this thread alone.
            while (_changes.Reader.WaitToReadAsync().AsTask().GetAwaiter().GetResult())
            {
                while (together.Count < _togetherMax && _changes.Reader.TryRead(out var change)) together.Add(change);
                Commit(together);
                together.Clear();
            }
            CloseFile();
        }
        catch (Exception exception)
        {
            _fault = new IOException($"The writer has ended: {exception.Message}", exception);
            Close();
            while (_changes.Reader.TryRead(out var change)) together.Add(change);
            together.ForEach(change => change.Fail(_fault));
        }
        _ended.SetResult();
    }

    private void Commit(List<Change> together)
    {
        Prepare(together);
        if (together.Count == 0) return;
        if (TryCommit(together) is { } failure)
        {
            if (failure.InnerException is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_FULL })
                CommitApart(together);
            else together.ForEach(change => change.Fail(failure));
        }
    }

    // One that the disk has no room for must not keep others out, least of all those that make room. The log holds a
    // page as often as it was written: moved into the file, it gives most of its room back.
    private void CommitApart(List<Change> changes)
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
        _fault = Try(
            () =>
            {
                Sync(together.Exists(change => change.IsSynced));
                _connection.Execute("BEGIN IMMEDIATE");
                together.ForEach(change => change.Run());
                mayBeStored = true;
                _connection.Execute("COMMIT");
            },
            () => mayBeStored);
        Report();
        if (_fault is null) together.ForEach(change => change.Succeed());
        return _fault;
    }

    private void Sync(bool isWanted)
    {
        if (_isSyncing == isWanted) return;
        _connection.Execute(isWanted ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
        _isSyncing = isWanted;
    }

    // What it was to repair shows again in the next transaction.
    private void TryExecute(string sql)
    {
        try
        {
            _connection.Execute(sql);
        }
        catch (SqliteException)
        {
            // As above.
        }
    }
}
