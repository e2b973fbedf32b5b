using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>The process's single database writer, which commits changes in batches.</summary>
internal sealed class ObjectWriter : GroupWriter, IDisposable
{
    private const int TogetherMax = 128;

    private readonly ObjectDatabase _database;
    private readonly ObjectTable _table;
    private readonly DiskRoom _room;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    /// <summary>Starts the writer.</summary>
    /// <param name="table">A dedicated connection, which is disposed with the writer.</param>
    public ObjectWriter(
        ObjectDatabase database, ObjectTable table, DiskRoom room, FileObjectStoreOptions options, TimeProvider time)
        : base(table.Connection, "object rows", TogetherMax, options.WaitingMax)
    {
        (_database, _table, _room) = (database, table, room);
        (_timeout, _time) = (options.Timeout, time);
    }

    /// <summary>Applies a change and returns when it is durable.</summary>
    /// <param name="run">Applies the change. Called again if its batch failed because the disk was full.</param>
    /// <param name="bytes">The approximate disk space that the change needs, or 0 if the change frees space.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be applied.</param>
    /// <exception cref="ObjectStoreException">The write failed or timed out.</exception>
    public async Task<T> DoAsync<T>(Func<ObjectTable, T> run, long bytes, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var change = new Change<T>(() => run(_table)) { Bytes = bytes };
        if (!TryAdd(change)) throw Late("Too many disk operations are queued (Storage:Files:WaitingMax).", null);
        try
        {
            return await change.Done.WaitAsync(_timeout, _time, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw Late(
                $"The disk write timed out after {_timeout.TotalSeconds:0.#} s but may still complete.", exception);
        }
    }

    /// <summary>
    /// Stops accepting changes, commits the queued ones and closes the connection. Waits for at most the write timeout.
    /// </summary>
    public void Dispose() => Close(_timeout);

    protected override void Prepare(List<Change> together) => together.RemoveAll(IsRefused);

    protected override Exception Explain(SqliteException exception, bool mayBeStored) => _database.Told(exception);

    protected override void CloseFile() => _table.Dispose();

    private bool IsRefused(Change change)
    {
        if (change.Bytes == 0 || _room.Refusal(change.Bytes) is null) return false;
        if (_room.Refusal(change.Bytes - _table.Connection.BytesFree()) is not { } refusal) return false;
        change.Fail(refusal);
        return true;
    }

    private static ObjectStoreException Late(string message, Exception? inner) =>
        new(ObjectStoreFault.Unavailable, message, inner);
}
