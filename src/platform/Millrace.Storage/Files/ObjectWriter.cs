using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Sqlite;

namespace Millrace.Storage.Files;

/// <summary>The one writer of a process.</summary>
internal sealed class ObjectWriter : GroupWriter, IDisposable
{
    private const int TogetherMax = 128;

    private readonly ObjectDatabase _database;
    private readonly ObjectTable _table;
    private readonly DiskRoom _room;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    /// <summary>Starts the writer.</summary>
    /// <param name="database">The file.</param>
    /// <param name="table">Of it; disposed with the writer.</param>
    /// <param name="room">Of its disk.</param>
    /// <param name="options">Its limits.</param>
    /// <param name="time">Measures waits.</param>
    public ObjectWriter(
        ObjectDatabase database, ObjectTable table, DiskRoom room, FileObjectStoreOptions options, TimeProvider time)
        : base(table.Connection, "object rows", TogetherMax, options.WaitingMax)
    {
        (_database, _table, _room) = (database, table, room);
        (_timeout, _time) = (options.Timeout, time);
    }

    /// <summary>Makes a change; returns once it is on the disk.</summary>
    /// <param name="run">Makes it; called again when there was no room for those beside it.</param>
    /// <param name="bytes">What it takes of the disk's room, about; 0 where it makes room.</param>
    /// <param name="cancellationToken">Abandons the wait; the change may still be made.</param>
    /// <exception cref="ObjectStoreException">The disk did not take it, or does not answer.</exception>
    public async Task<T> DoAsync<T>(Func<ObjectTable, T> run, long bytes, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var change = new Change<T>(() => run(_table)) { Bytes = bytes };
        if (!TryAdd(change)) throw Late("Too much waits for the disk.", null);
        try
        {
            return await change.Done.WaitAsync(_timeout, _time, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw Late($"The disk has not answered for {_timeout.TotalSeconds:0.#} s; it may be stored.", exception);
        }
    }

    /// <summary>Takes no more, commits what waits, and closes its connection; waits for that as for a change.</summary>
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
