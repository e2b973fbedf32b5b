using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;

namespace Millrace.Management.Store;

/// <summary>Brings the database to this build's shape. Any number of replicas may do so at once.</summary>
internal sealed partial class StoreOpening(
    DatabaseConnector database, Sealing sealing, TimeProvider time, ILogger<StoreOpening> log)
{
    // The tool's own lock of a file is a row, which outlives a process that is killed while it migrates.
    private const string ForgetLock = "DELETE FROM \"__EFMigrationsLock\"";

    // Any number that nobody else uses in this database: "mill" in ASCII.
    private const long PostgresLock = 0x6D696C6C;

    private const string SealOwner = "seal-check";

    // Between two looks for a server that is away.
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Migrates; returns when the database is ready. Of a server that is away the start waits, as machines start in any
    /// order.
    /// </summary>
    /// <exception cref="ManagementStoreException">
    /// It cannot be reached for too long, cannot be written, was changed by a newer build, was sealed by another file,
    /// or another process migrates it for too long.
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
            catch (Exception exception) when (DatabaseConnector.IsAway(exception)
                && time.GetElapsedTime(start) < database.Options.StartTimeout)
            {
                LogAway(ManagementStoreException.Of(exception).Message);
                await Task.Delay(Rest, time, cancellationToken);
            }
            catch (Exception exception) when (
                DatabaseConnector.IsTrouble(exception) || exception is UnauthorizedAccessException)
            {
                throw ManagementStoreException.Of(exception);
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
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(database.Options.File))!);
        await using var held = await TakeLockAsync(database.Options.File + ".lock", cancellationToken);
        // Readers and who writes do not wait for one another; the file remembers it.
        await db.Database.ExecuteSqlRawAsync("PRAGMA journal_mode = WAL", cancellationToken);
        if (await IsLockedAsync(db, cancellationToken))
            await db.Database.ExecuteSqlRawAsync(ForgetLock, cancellationToken);
        await MigrateAsync(db, cancellationToken);
    }

    // The lock is a transaction's, and ends with it: a session may be a pooler's, which keeps it and its locks. Two
    // connections are needed, so whoever waits holds none: with all replicas waiting in a small pool none would go on.
    private async Task MigrateSharedAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        await using var guard = database.Open();
        await using var held = await TakeLockAsync(guard, cancellationToken);
        db.Database.SetCommandTimeout(database.Options.StartTimeout);
        await MigrateAsync(db, cancellationToken);
    }

    private async Task<IDbContextTransaction> TakeLockAsync(ManagementDb guard, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var transaction = await guard.Database.BeginTransactionAsync(cancellationToken);
            // It is silent while the other connection migrates.
            await guard.Database.ExecuteSqlRawAsync(
                "SET LOCAL idle_in_transaction_session_timeout = 0", cancellationToken);
            var isMine = await guard.Database.SqlQuery<bool>(
                $"SELECT pg_try_advisory_xact_lock({PostgresLock}) AS \"Value\"").SingleAsync(cancellationToken);
            if (isMine) return transaction;
            await transaction.DisposeAsync();
            if (time.GetElapsedTime(start) >= database.Options.StartTimeout)
            {
                throw new ManagementStoreException(
                    "Another process has been migrating management's database for "
                    + $"{database.Options.StartTimeout}: see that it goes on, or end it.");
            }
            await Task.Delay(Look, time, cancellationToken);
        }
    }

    private async Task MigrateAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var known = db.Database.GetMigrations().ToHashSet(StringComparer.Ordinal);
        var applied = await db.Database.GetAppliedMigrationsAsync(cancellationToken);
        if (applied.FirstOrDefault(each => !known.Contains(each)) is { } newer)
        {
            throw new ManagementStoreException(
                $"Management's database was changed by a newer build ({newer}): start that one.");
        }
        if (applied.Count() < known.Count) await db.Database.MigrateAsync(cancellationToken);
        await CheckSealAsync(db, cancellationToken);
    }

    // A replica that sealed by a file of its own would write what the others cannot read.
    private async Task CheckSealAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var counter = await db.Counter.AsNoTracking().SingleAsync(cancellationToken);
        if (counter.SealCheck is null)
        {
            var check = sealing.Seal([], SealOwner);
            await db.Counter.ExecuteUpdateAsync(
                set => set.SetProperty(row => row.SealCheck, check), cancellationToken);
            return;
        }
        try
        {
            sealing.Open(counter.SealCheck, SealOwner);
        }
        catch (InvalidDataException exception)
        {
            throw new ManagementStoreException(
                "Management:Store:SealFile is not the file that this database was sealed with: bring that one here.",
                exception);
        }
    }

    private static async Task<bool> IsLockedAsync(ManagementDb db, CancellationToken cancellationToken) =>
        await db.Database.SqlQuery<int>(
            $"SELECT count(*) AS \"Value\" FROM sqlite_master WHERE name = '__EFMigrationsLock'")
            .SingleAsync(cancellationToken) > 0;

    private async Task<FileStream> TakeLockAsync(string path, CancellationToken cancellationToken)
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
                // Another process migrates.
                await Task.Delay(Look, time, cancellationToken);
            }
        }
    }

    [LoggerMessage(7000, LogLevel.Information, "Management's database is open at revision {Revision}.")]
    private partial void LogOpen(long revision);

    [LoggerMessage(7001, LogLevel.Warning, "The start waits: {Reason}")]
    private partial void LogAway(string reason);
}
