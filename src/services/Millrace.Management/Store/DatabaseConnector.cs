using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Millrace.Management.Store;

/// <summary>Opens the database that the options name.</summary>
internal sealed class DatabaseConnector
{
    private readonly Func<ManagementDb> _open;

    /// <summary>Connects to nothing yet.</summary>
    /// <param name="options">Where the database is.</param>
    /// <param name="watchers">Who sees each statement; for tests that do harm in the middle of a change.</param>
    /// <exception cref="IOException">The password's file cannot be read.</exception>
    public DatabaseConnector(IOptions<StoreOptions> options, IEnumerable<IInterceptor> watchers)
    {
        Options = options.Value;
        IInterceptor[] all = [.. watchers];
        _open = IsShared ? Postgres(Options, all) : Sqlite(Options, all);
    }

    /// <summary>What names the database.</summary>
    public StoreOptions Options { get; }

    /// <summary>Whether other processes may change it.</summary>
    public bool IsShared => Options.Postgres.Length > 0;

    /// <summary>Opens a unit of work.</summary>
    public ManagementDb Open() => _open();

    /// <summary>Reads.</summary>
    /// <exception cref="ManagementStoreException">The database cannot do it now.</exception>
    public async Task<T> ReadAsync<T>(Func<ManagementDb, Task<T>> read)
    {
        try
        {
            await using var db = _open();
            return await read(db);
        }
        catch (Exception exception) when (IsTrouble(exception))
        {
            throw ManagementStoreException.Of(exception);
        }
    }

    /// <summary>Whether it is the database that failed, and not we.</summary>
    public static bool IsTrouble(Exception exception) => exception switch
    {
        DbException or DbUpdateException or IOException or TimeoutException => true,
        // As the tool tells of failures that it takes for passing ones, whatever it was doing.
        InvalidOperationException { InnerException: { } inner } => IsTrouble(inner),
        _ => false,
    };

    /// <summary>Whether the server does not answer, or not yet: it may start later.</summary>
    public static bool IsAway(Exception exception) => exception switch
    {
        PostgresException postgres => postgres.SqlState is PostgresErrorCodes.CannotConnectNow
            or PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown,
        NpgsqlException npgsql => npgsql.IsTransient,
        InvalidOperationException { InnerException: { } inner } => IsAway(inner),
        _ => false,
    };

    /// <summary>Whether a failure may pass when the whole transaction is tried again: nothing of it was done.</summary>
    public static bool MayPass(Exception exception) => exception switch
    {
        PostgresException postgres => postgres.SqlState is PostgresErrorCodes.SerializationFailure
            or PostgresErrorCodes.DeadlockDetected,
        SqliteException sqlite => sqlite.SqliteErrorCode is 5 or 6,
        DbUpdateException { InnerException: { } inner } => MayPass(inner),
        InvalidOperationException { InnerException: { } inner } => MayPass(inner),
        _ => false,
    };

    private static Func<ManagementDb> Sqlite(StoreOptions store, IInterceptor[] watchers)
    {
        var connection = new SqliteConnectionStringBuilder
        {
            DataSource = Path.GetFullPath(store.File),
            DefaultTimeout = Seconds(store),
        };
        var built = new DbContextOptionsBuilder<SqliteDb>()
            .UseSqlite(connection.ConnectionString, sqlite => sqlite.CommandTimeout(Seconds(store)))
            .AddInterceptors([new SqlitePragmas(), .. watchers]).Options;
        return () => new SqliteDb(built);
    }

    /// <summary>What connects to PostgreSQL.</summary>
    /// <exception cref="IOException">The password's file cannot be read.</exception>
    public static string ConnectionOf(StoreOptions store)
    {
        var connection = new NpgsqlConnectionStringBuilder(store.Postgres)
        {
            CommandTimeout = Seconds(store),
            // A peer that is gone silently is noticed within the time of a statement.
            KeepAlive = Seconds(store),
            IncludeErrorDetail = false,
            // Nothing of ours is left in a session, and behind a pooler the next one may be somebody else's.
            NoResetOnClose = true,
        };
        if (store.PasswordFile.Length > 0) connection.Password = File.ReadLines(store.PasswordFile).First().Trim();
        return connection.ConnectionString;
    }

    private static Func<ManagementDb> Postgres(StoreOptions store, IInterceptor[] watchers)
    {
        var built = new DbContextOptionsBuilder<PostgresDb>().UseNpgsql(ConnectionOf(store))
            .AddInterceptors([new IdleTransactionTimeout(store.StatementTimeout), .. watchers]).Options;
        return () => new PostgresDb(built);
    }

    private static int Seconds(StoreOptions store) => (int)Math.Ceiling(store.StatementTimeout.TotalSeconds);
}

/// <summary>What every connection to the file is told first: what was committed is on the disk.</summary>
internal sealed class SqlitePragmas : DbConnectionInterceptor
{
    private const string Durable = "PRAGMA synchronous = FULL";

    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        using var command = connection.CreateCommand();
        command.CommandText = Durable;
        command.ExecuteNonQuery();
    }

    public override async Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = Durable;
        await command.ExecuteNonQueryAsync(cancellationToken);
    }
}

/// <summary>
/// What PostgreSQL is told at the beginning of each transaction: how long it bears a replica that is silent in the
/// middle of it, as one that hangs would hold the counter, and with it all others. Of the transaction and not of the
/// session: poolers (PgBouncer, RDS Proxy) refuse options at a session's start, and lend one session to many.
/// </summary>
internal sealed class IdleTransactionTimeout(TimeSpan limit) : DbTransactionInterceptor
{
    private readonly string _statement = FormattableString.Invariant(
        $"SET LOCAL idle_in_transaction_session_timeout = {limit.TotalMilliseconds:F0}");

    public override DbTransaction TransactionStarted(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        using var command = Command(connection, result);
        command.ExecuteNonQuery();
        return result;
    }

    public override async ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result,
        CancellationToken cancellationToken = default)
    {
        await using var command = Command(connection, result);
        await command.ExecuteNonQueryAsync(cancellationToken);
        return result;
    }

    private DbCommand Command(DbConnection connection, DbTransaction transaction)
    {
        var command = connection.CreateCommand();
        command.Transaction = transaction;
#pragma warning disable CA2100 // the statement is a constant of this file, with a number in it
        command.CommandText = _statement;
#pragma warning restore CA2100
        return command;
    }
}
