using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>Writes the file of the queue, or of the poison ledger.</summary>
internal sealed class QueueWriter(SqliteConnection connection)
    : GroupWriter(connection, "queue writer", TogetherMax, WaitingMax)
{
    private const int TogetherMax = 128;

    // Whoever comes then waits for room.
    private const int WaitingMax = 1024;

    protected override Exception Explain(SqliteException exception, bool mayBeStored) => new IOException(
        $"The disk did not take it ({exception.Message}): it {(mayBeStored ? "may be" : "is not")} stored.", exception);
}
