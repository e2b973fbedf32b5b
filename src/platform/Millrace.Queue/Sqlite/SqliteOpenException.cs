namespace Millrace.Queue.Sqlite;

/// <summary>
/// Thrown when the embedded queue or poison ledger cannot open its database. The message explains the cause and the
/// fix.
/// </summary>
public sealed class SqliteOpenException : IOException
{
    /// <summary>Creates the exception with a message for the operator and an optional inner exception.</summary>
    public SqliteOpenException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
