namespace Millrace.Queue.Sqlite;

/// <summary>
/// The embedded queue or poison ledger cannot start on its folder; the message says why and what to do.
/// </summary>
public sealed class SqliteOpenException : Exception
{
    /// <summary>With what to tell the operator, and what led to it.</summary>
    public SqliteOpenException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
