using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>The process's single database writer, which commits changes in batches.</summary>
internal sealed class ObjectWriter : GroupCommitWriter, IDisposable
{
    private const int BatchSizeMax = 128;

    private readonly ObjectDatabase _database;
    private readonly ObjectTable _table;
    private readonly DiskSpaceGuard _diskSpace;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    /// <summary>Starts the writer.</summary>
    /// <param name="table">A dedicated connection, which is disposed with the writer.</param>
    public ObjectWriter(
        ObjectDatabase database, ObjectTable table, DiskSpaceGuard room, FileObjectStoreOptions options,
        TimeProvider time)
        : base(table.Connection, "object rows", BatchSizeMax, options.WaitingMax)
    {
        (_database, _table, _diskSpace) = (database, table, room);
        (_timeout, _time) = (options.Timeout, time);
    }

    /// <summary>Applies a change and returns when it is durable.</summary>
    /// <param name="run">Applies the change. Called again if its batch failed because the disk was full.</param>
    /// <param name="bytes">The approximate disk space that the change needs, or 0 if the change frees space.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be applied.</param>
    /// <exception cref="ObjectStoreException">The write failed or timed out.</exception>
    public async Task<T> ExecuteAsync<T>(Func<ObjectTable, T> run, long bytes, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var change = new Change<T>(() => run(_table)) { Bytes = bytes };
        if (!TryAdd(change))
            throw CreateUnavailableException("Too many disk operations are queued (Storage:Files:WaitingMax).", null);
        try
        {
            return await change.Done.WaitAsync(_timeout, _time, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw CreateUnavailableException(
                $"The disk write timed out after {_timeout.TotalSeconds:0.#} s but may still complete.", exception);
        }
    }

    /// <summary>
    /// Stops accepting changes, commits the queued ones and closes the connection. Waits for at most the write timeout.
    /// </summary>
    public void Dispose() => Close(_timeout);

    protected override void PrepareBatch(List<Change> together) => together.RemoveAll(RejectIfNoSpace);

    protected override Exception TranslateException(SqliteException exception, bool mayBeStored) =>
        _database.TranslateError(exception);

    protected override void CloseFile() => _table.Dispose();

    private bool RejectIfNoSpace(Change change)
    {
        if (change.Bytes == 0 || _diskSpace.CheckSpace(change.Bytes) is null) return false;
        if (_diskSpace.CheckSpace(change.Bytes - _table.Connection.GetFreeBytes()) is not { } refusal) return false;
        change.Fail(refusal);
        return true;
    }

    private static ObjectStoreException CreateUnavailableException(string message, Exception? inner) =>
        new(ObjectStoreFault.Unavailable, message, inner);
}
