using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Queue.Sqlite;

/// <summary>The group-commit writer for the queue database or the poison ledger database.</summary>
internal sealed class QueueWriter(SqliteConnection connection)
    : GroupCommitWriter(connection, "queue writer", BatchSizeMax, WaitingMax)
{
    private const int BatchSizeMax = 128;

    // When this many changes are queued, further callers wait.
    private const int WaitingMax = 1024;

    protected override Exception TranslateException(SqliteException exception, bool mayBeStored) => new IOException(
        $"The disk write failed ({exception.Message}). The change {(mayBeStored ? "may have been" : "was not")} saved.",
        exception);
}
