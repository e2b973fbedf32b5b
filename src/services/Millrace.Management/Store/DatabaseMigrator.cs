using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;
using Millrace.Core.Directories;
using Millrace.Primitives.Files;

namespace Millrace.Management.Store;

/// <summary>Migrates the database to the current schema. Safe to run on multiple replicas concurrently.</summary>
internal sealed partial class DatabaseMigrator(
    DatabaseConnector database, SecretEncryptor sealing, TimeProvider time, ILogger<DatabaseMigrator> log,
    DatabaseWaitObserver? observer = null)
{
    /// <summary>The ID of the advisory lock that a migration holds ("mill" in ASCII).</summary>
    public const long PostgresLock = 0x6D696C6C;

    // On SQLite, EF Core's migration lock is a row, which remains if the process is killed during a migration.
    private const string ClearMigrationLockSql = "DELETE FROM \"__EFMigrationsLock\"";

    private const string SealOwner = "seal-check";

    // The delay between connection attempts while the server is down.
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LockPollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Migrates the database and returns when it is ready. Waits if the server is down, because machines can start in
    /// any order.
    /// </summary>
    /// <exception cref="ManagementStoreException">
    /// The database is not writable, has a newer schema, or uses a different encryption key; or the wait for the server
    /// or for another process's migration timed out.
    /// </exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            try
            {
                await OpenAsync(cancellationToken);
                return;
            }
            catch (Exception exception) when (DatabaseConnector.IsUnavailable(exception)
                && time.GetElapsedTime(start) < database.Options.StartTimeout)
            {
                var reason = ManagementStoreException.From(exception).Message;
                LogAway(reason);
                observer?.Invoke(reason);
                await Task.Delay(ReconnectDelay, time, cancellationToken);
            }
            catch (Exception exception) when (
                DatabaseConnector.IsDatabaseError(exception) || exception is UnauthorizedAccessException)
            {
                throw ManagementStoreException.From(exception);
            }
        }
    }

    private async Task OpenAsync(CancellationToken cancellationToken)
    {
        await using var db = database.Open();
        if (database.IsShared) await MigrateSharedAsync(db, cancellationToken);
        else await MigrateFileAsync(db, cancellationToken);
        LogOpen((await db.Counter.AsNoTracking().SingleAsync(cancellationToken)).Revision);
    }

    private async Task MigrateFileAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(database.Options.File))!;
        if (WriteAccess.FindError(folder) is { } error)
            throw new ManagementStoreException($"Management:Store:File: {error}");
        Directory.CreateDirectory(folder);
        await using var held = await AcquireLockAsync(database.Options.File + ".lock", cancellationToken);
        KeepOthersOut(database.Options.File);
        // In WAL mode, readers and the writer do not block each other. The setting persists in the file.
        await db.Database.ExecuteSqlRawAsync("PRAGMA journal_mode = WAL", cancellationToken);
        if (await HasLockTableAsync(db, cancellationToken))
            await db.Database.ExecuteSqlRawAsync(ClearMigrationLockSql, cancellationToken);
        await MigrateAsync(db, cancellationToken);
    }

    // The directory can have other uses, so the file itself is restricted. SQLite gives its log the same mode.
    private static void KeepOthersOut(string file)
    {
        if (OperatingSystem.IsWindows()) return;
        if (!File.Exists(file)) AtomicFile.Write(file, [], Durability.None, AtomicFile.OwnerOnly);
        if (File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead))
            File.SetUnixFileMode(file, AtomicFile.OwnerOnly);
    }

    // The advisory lock is scoped to a transaction, because a connection pooler can keep a session and its locks alive.
    // A replica that is waiting for the lock releases its connection between attempts. Otherwise, waiting replicas
    // could exhaust a small pool and block the migration, which needs two connections.
    private async Task MigrateSharedAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        await using var guard = database.Open();
        await using var held = await AcquireLockAsync(guard, cancellationToken);
        db.Database.SetCommandTimeout(database.Options.StartTimeout);
        await ImportMark.RemoveAsync(db, cancellationToken);
        await MigrateAsync(db, cancellationToken);
    }

    private async Task<IDbContextTransaction> AcquireLockAsync(ManagementDb guard, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var transaction = await guard.Database.BeginTransactionAsync(cancellationToken);
            // This transaction is idle while the other connection migrates, so disable the idle timeout.
            await guard.Database.ExecuteSqlRawAsync(
                "SET LOCAL idle_in_transaction_session_timeout = 0", cancellationToken);
            var isMine = await guard.Database.SqlQuery<bool>(
                $"SELECT pg_try_advisory_xact_lock({PostgresLock}) AS \"Value\"").SingleAsync(cancellationToken);
            if (isMine) return transaction;
            await transaction.DisposeAsync();
            if (time.GetElapsedTime(start) >= database.Options.StartTimeout)
            {
                throw new ManagementStoreException(
                    $"Timed out after {database.Options.StartTimeout} waiting for another process to migrate the "
                    + "management database. Check that the process is making progress, or stop it.");
            }
            await Task.Delay(LockPollInterval, time, cancellationToken);
        }
    }

    private async Task MigrateAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var known = db.Database.GetMigrations().ToHashSet(StringComparer.Ordinal);
        var applied = await db.Database.GetAppliedMigrationsAsync(cancellationToken);
        if (applied.FirstOrDefault(each => !known.Contains(each)) is { } newer)
        {
            throw new ManagementStoreException(
                $"The management database was migrated by a newer version of Millrace (migration {newer}). "
                + "Run that version instead.");
        }
        if (applied.Count() < known.Count) await db.Database.MigrateAsync(cancellationToken);
        await VerifyEncryptionKeyAsync(db, cancellationToken);
    }

    // A replica with a different encryption key would write data that the other replicas cannot read.
    private async Task VerifyEncryptionKeyAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var counter = await db.Counter.AsNoTracking().SingleAsync(cancellationToken);
        if (counter.SealCheck is null)
        {
            var check = sealing.Encrypt([], SealOwner);
            await db.Counter.ExecuteUpdateAsync(
                set => set.SetProperty(row => row.SealCheck, check), cancellationToken);
            return;
        }
        try
        {
            sealing.Decrypt(counter.SealCheck, SealOwner);
        }
        catch (InvalidDataException exception)
        {
            throw new ManagementStoreException(
                "The key file specified by Management:Store:SealFile does not match this database. "
                + "Restore the original key file.",
                exception);
        }
    }

    private static async Task<bool> HasLockTableAsync(ManagementDb db, CancellationToken cancellationToken) =>
        await db.Database.SqlQuery<int>(
            $"SELECT count(*) AS \"Value\" FROM sqlite_master WHERE name = '__EFMigrationsLock'")
            .SingleAsync(cancellationToken) > 0;

    private async Task<FileStream> AcquireLockAsync(string path, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException) when (File.Exists(path) && time.GetElapsedTime(start) < database.Options.StartTimeout)
            {
                // Another process is migrating the database.
                await Task.Delay(LockPollInterval, time, cancellationToken);
            }
        }
    }

    [LoggerMessage(7000, LogLevel.Information, "Opened the management database at revision {Revision}.")]
    private partial void LogOpen(long revision);

    [LoggerMessage(7001, LogLevel.Warning, "Waiting for the database to become available: {Reason}")]
    private partial void LogAway(string reason);
}

/// <summary>Is called whenever startup has to wait because the database server is unavailable.</summary>
public delegate void DatabaseWaitObserver(string reason);
