using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Millrace.Management.Store;

/// <summary>Creates contexts for the configured SQLite or PostgreSQL database.</summary>
internal sealed class DatabaseConnector : IDisposable
{
    private readonly Func<ManagementDb> _open;
    private readonly NpgsqlDataSource? _postgres;

    /// <summary>Configures the provider without connecting.</summary>
    /// <param name="watchers">EF Core interceptors, which tests use to inject faults during a change.</param>
    /// <exception cref="IOException">The password file cannot be read.</exception>
    public DatabaseConnector(IOptions<StoreOptions> options, IEnumerable<IInterceptor> watchers)
    {
        Options = options.Value;
        IInterceptor[] all = [.. watchers];
        _postgres = IsShared ? CreateDataSource(Options) : null;
        _open = _postgres is null ? CreateSqliteFactory(Options, all) : CreatePostgresFactory(_postgres, Options, all);
    }

    public StoreOptions Options { get; }

    /// <summary>Whether other processes can modify the database, which is the case for PostgreSQL.</summary>
    public bool IsShared => Options.Postgres.Length > 0;

    /// <summary>Creates a database context.</summary>
    public ManagementDb Open() => _open();

    public void Dispose() => _postgres?.Dispose();

    /// <summary>Runs a query in a new database context.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task<T> ReadAsync<T>(Func<ManagementDb, Task<T>> read)
    {
        try
        {
            await using var db = _open();
            return await read(db);
        }
        catch (Exception exception) when (IsDatabaseError(exception))
        {
            throw ManagementStoreException.From(exception);
        }
    }

    /// <summary>Checks whether an exception indicates a database failure rather than a bug.</summary>
    public static bool IsDatabaseError(Exception exception) => exception switch
    {
        DbException or DbUpdateException or IOException or TimeoutException => true,
        // EF Core wraps failures that it considers transient in an InvalidOperationException.
        InvalidOperationException { InnerException: { } inner } => IsDatabaseError(inner),
        _ => false,
    };

    /// <summary>Checks whether an exception indicates that the server is down, starting or failing over.</summary>
    public static bool IsUnavailable(Exception exception) => exception switch
    {
        PostgresException postgres => postgres.SqlState is PostgresErrorCodes.CannotConnectNow
            or PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown
            or PostgresErrorCodes.ReadOnlySqlTransaction,
        // With several hosts, Npgsql reports the failure of each, or only this message if all are standbys.
        NpgsqlException { InnerException: AggregateException hosts } => hosts.InnerExceptions.Any(IsUnavailable),
        NpgsqlException { Message: "No suitable host was found." } => true,
        NpgsqlException npgsql => npgsql.IsTransient,
        InvalidOperationException { InnerException: { } inner } => IsUnavailable(inner),
        _ => false,
    };

    /// <summary>Checks whether a conflict or a failover rolled the transaction back, so a retry is safe.</summary>
    public static bool IsRetryable(Exception exception) => exception switch
    {
        PostgresException postgres => postgres.SqlState is PostgresErrorCodes.SerializationFailure
            or PostgresErrorCodes.DeadlockDetected or PostgresErrorCodes.ReadOnlySqlTransaction,
        SqliteException sqlite => sqlite.SqliteErrorCode is 5 or 6,
        DbUpdateException { InnerException: { } inner } => IsRetryable(inner),
        InvalidOperationException { InnerException: { } inner } => IsRetryable(inner),
        _ => false,
    };

    private static Func<ManagementDb> CreateSqliteFactory(StoreOptions store, IInterceptor[] watchers)
    {
        var connection = new SqliteConnectionStringBuilder
        {
            DataSource = Path.GetFullPath(store.File),
            DefaultTimeout = GetTimeoutSeconds(store),
        };
        var built = new DbContextOptionsBuilder<SqliteDb>()
            .UseSqlite(connection.ConnectionString, sqlite => sqlite.CommandTimeout(GetTimeoutSeconds(store)))
            .AddInterceptors([new SqlitePragmas(), .. watchers]).Options;
        return () => new SqliteDb(built);
    }

    /// <summary>Creates a connection pool that reads the password file whenever it logs in.</summary>
    /// <exception cref="IOException">The password file cannot be read.</exception>
    public static NpgsqlDataSource CreateDataSource(StoreOptions store)
    {
        var builder = new NpgsqlDataSourceBuilder(BuildConnectionString(store));
        if (store.PasswordFile.Length == 0) return builder.Build();
        // An unusable file must prevent startup even while the server is down.
        ReadPassword(store.PasswordFile);
        builder.ConnectionStringBuilder.Password = null;
        builder.ConnectionStringBuilder.Passfile = null;
        return builder.UsePasswordProvider(
            _ => ReadPassword(store.PasswordFile), (_, _) => ValueTask.FromResult(ReadPassword(store.PasswordFile)))
            .Build();
    }

    /// <summary>Builds the PostgreSQL connection string.</summary>
    public static string BuildConnectionString(StoreOptions store)
    {
        var connection = new NpgsqlConnectionStringBuilder(store.Postgres)
        {
            CommandTimeout = GetTimeoutSeconds(store),
            // Detects a dead connection within the statement timeout.
            KeepAlive = GetTimeoutSeconds(store),
            IncludeErrorDetail = false,
            // No session state needs resetting, and behind a pooler the reset could affect another client's session.
            NoResetOnClose = true,
        };
        // By default, Npgsql uses the first server that responds, even a standby. It rejects this option for one host.
        if (connection.Host?.Contains(',', StringComparison.Ordinal) == true)
            connection.TargetSessionAttributes ??= "primary";
        return connection.ConnectionString;
    }

    private static string ReadPassword(string path) =>
        File.ReadLines(path).FirstOrDefault()?.Trim() ?? throw new IOException($"The password file '{path}' is empty.");

    private static Func<ManagementDb> CreatePostgresFactory(
        NpgsqlDataSource source, StoreOptions store, IInterceptor[] watchers)
    {
        var built = new DbContextOptionsBuilder<PostgresDb>().UseNpgsql(source)
            .AddInterceptors(new IdleTransactionTimeout(store.StatementTimeout), new ReadOnlyServerInterceptor(source))
            .AddInterceptors(watchers).Options;
        return () => new PostgresDb(built);
    }

    private static int GetTimeoutSeconds(StoreOptions store) => (int)Math.Ceiling(store.StatementTimeout.TotalSeconds);
}

/// <summary>Makes every SQLite connection sync its commits and overwrite deleted rows.</summary>
internal sealed class SqlitePragmas : DbConnectionInterceptor
{
    private const string Durable = "PRAGMA synchronous = FULL; PRAGMA secure_delete = ON";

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
/// Limits how long a PostgreSQL transaction can be idle, because a hung replica would hold the counter lock and block
/// all other replicas. The limit is set per transaction because poolers (PgBouncer, RDS Proxy) reject startup options
/// and share sessions between clients.
/// </summary>
internal sealed class IdleTransactionTimeout(TimeSpan limit) : DbTransactionInterceptor
{
    private readonly string _statement = FormattableString.Invariant(
        $"SET LOCAL idle_in_transaction_session_timeout = {limit.TotalMilliseconds:F0}");

    public override DbTransaction TransactionStarted(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        using var command = CreateCommand(connection, result);
        command.ExecuteNonQuery();
        return result;
    }

    public override async ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result,
        CancellationToken cancellationToken = default)
    {
        await using var command = CreateCommand(connection, result);
        await command.ExecuteNonQueryAsync(cancellationToken);
        return result;
    }

    private DbCommand CreateCommand(DbConnection connection, DbTransaction transaction)
    {
        var command = connection.CreateCommand();
        command.Transaction = transaction;
#pragma warning disable CA2100 // The statement contains only a constant and a number.
        command.CommandText = _statement;
#pragma warning restore CA2100
        return command;
    }
}
