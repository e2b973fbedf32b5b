using Microsoft.Data.Sqlite;
using Npgsql;

namespace Millrace.Management.Store;

/// <summary>
/// The exception thrown when a management database operation fails. Changes are never partially applied. The message
/// suggests a fix and contains no SQL or secrets.
/// </summary>
public sealed class ManagementStoreException : Exception
{
    private const int SqliteBusy = 5;
    private const int SqliteReadOnly = 8;
    private const int SqliteInputOutput = 10;
    private const int SqliteCorrupt = 11;
    private const int SqliteFull = 13;
    private const int SqliteCannotOpen = 14;
    private const int SqliteNotADatabase = 26;

    public ManagementStoreException(string message, Exception? inner = null) : base(message, inner)
    {
    }

    /// <summary>
    /// Whether the change may have been applied, because the failure occurred during the commit. Check the current
    /// state before retrying.
    /// </summary>
    public bool MayHaveHappened { get; private init; }

    internal static ManagementStoreException From(Exception exception, bool mayHaveHappened = false)
    {
        var cause = exception.GetBaseException();
        return new($"The management database operation failed ({DescribeCause(cause)}). {GetAdvice(cause)}.", exception)
        {
            MayHaveHappened = mayHaveHappened,
        };
    }

    // Omits the PostgreSQL error detail, because it can contain column values.
    private static string DescribeCause(Exception cause) => cause is PostgresException postgres
        ? $"{postgres.SqlState}: {postgres.MessageText}"
        : cause.Message.TrimEnd('.');

    private static string GetAdvice(Exception cause) => cause switch
    {
        SqliteException { SqliteErrorCode: SqliteFull } =>
            "Free up space on the disk that contains the file specified by Management:Store:File",
        SqliteException { SqliteErrorCode: SqliteCannotOpen or SqliteReadOnly } =>
            "Set Management:Store:File to a path in a directory that this user can write to",
        SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNotADatabase } =>
            "The database file specified by Management:Store:File is corrupt; restore it from a backup",
        SqliteException { SqliteErrorCode: SqliteInputOutput } =>
            "Check the disk that contains the file specified by Management:Store:File",
        SqliteException { SqliteErrorCode: SqliteBusy } => "Check whether another process has locked "
            + "the file specified by Management:Store:File",
        SqliteException => "Check the database file specified by Management:Store:File",
        PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction } =>
            "Unless a failover is in progress, set Management:Store:Postgres to the primary server",
        IOException or UnauthorizedAccessException => "Check the Management:Store settings",
        _ => "Check that the server specified by Management:Store:Postgres is reachable",
    };
}
