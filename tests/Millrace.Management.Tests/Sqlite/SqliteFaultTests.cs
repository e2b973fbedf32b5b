using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Millrace.Core.Identity;
using Millrace.Management.Store;
using Millrace.Management.Tenants;

namespace Millrace.Management.Tests.Sqlite;

/// <summary>Tests how the embedded database handles disk faults.</summary>
public sealed class SqliteFaultTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;

    private static IdentityReader Edge { get; } = new("edge-1", IdentityRole.Edge);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Open_WhenTheDirectoryCannotBeCreated_NamesIt()
    {
        var file = Path.Combine(_folder, "file");
        await File.WriteAllTextAsync(file, "", Cancel);
        var settings = TestApp.Sqlite(_folder);
        settings["Management:Store:File"] = Path.Combine(file, "management.db");

        var refused = await Assert.ThrowsAsync<ManagementStoreException>(() => TestApp.OpenAsync(settings));

        Assert.Contains(file, refused.Message, StringComparison.Ordinal);
        Assert.Contains("Management:Store", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_WhenTheFileIsNotADatabase_ReportsCorruption()
    {
        var settings = TestApp.Sqlite(_folder);
        await File.WriteAllTextAsync(
            settings["Management:Store:File"]!, string.Concat(Enumerable.Repeat("no database ", 1_000)), Cancel);

        var refused = await Assert.ThrowsAsync<ManagementStoreException>(() => TestApp.OpenAsync(settings));

        Assert.Contains("is corrupt", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_AfterACrashDuringMigration_IgnoresTheStaleLock()
    {
        await using (var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder)))
        await using (var db = app.Connector.Open())
        {
            await db.Database.ExecuteSqlRawAsync(
                """
                DELETE FROM "__EFMigrationsHistory" WHERE "MigrationId" LIKE '%Second';
                ALTER TABLE tenants DROP COLUMN "WasSuspended";
                DROP INDEX "IX_audit_Tenant_Revision"; DROP INDEX "IX_audit_Actor_Revision";
                DROP TRIGGER audit_values;
                ALTER TABLE audit DROP COLUMN "Tenant";
                CREATE TABLE IF NOT EXISTS "__EFMigrationsLock" ("Id" INTEGER PRIMARY KEY, "Timestamp" TEXT NOT NULL);
                INSERT OR IGNORE INTO "__EFMigrationsLock" VALUES (1, '2026-01-01');
                """,
                Cancel);
        }

        await using var again = await TestApp.OpenAsync(TestApp.Sqlite(_folder))
            .WaitAsync(TimeSpan.FromSeconds(30), Cancel);

        Assert.Equal(0, (await again.Feed.GetDigestAsync(Edge, Cancel)).Entries);
    }

    [Fact]
    public async Task Change_WhenTheDiskIsFull_FailsAtomicallyAndSucceedsOnceSpaceIsFree()
    {
        var disk = new SmallDisk();
        await using var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder), time: null, disk);
        await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        var before = await app.Feed.GetDigestAsync(Edge, Cancel);
        var many = Enumerable.Repeat(new NewTenant(new string('x', 200), "free"), 1_000).ToList();

        disk.IsFull = true;
        var refused = await Assert.ThrowsAsync<ManagementStoreException>(
            () => app.Tenants.CreateAsync(TestApp.Actor, many, Cancel));
        disk.IsFull = false;
        var after = await app.Feed.GetDigestAsync(Edge, Cancel);
        var again = await app.Tenants.CreateAsync(TestApp.Actor, many, Cancel);

        Assert.Contains("Free up space", refused.Message, StringComparison.Ordinal);
        Assert.False(refused.MayHaveHappened);
        Assert.Equal(before, after);
        Assert.Null(again.Error);
        Assert.Equal(1_001, (await app.Feed.GetDigestAsync(Edge, Cancel)).Entries);
    }

    [Fact]
    public async Task Open_WithAMalformedSealFile_NamesTheSetting()
    {
        var settings = TestApp.Sqlite(_folder);
        await File.WriteAllTextAsync(settings["Management:Store:SealFile"]!, "not hexadecimal", Cancel);

        var refused = await Assert.ThrowsAsync<IOException>(async () =>
        {
            await using var app = await TestApp.OpenAsync(settings);
            _ = app.Extras;
        });

        Assert.Contains("SealFile", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connection_IsDurableAtEachCommit()
    {
        await using var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder));
        await using var db = app.Connector.Open();

        await db.Database.OpenConnectionAsync(Cancel);
        await using var command = db.Database.GetDbConnection().CreateCommand();
        command.CommandText = "PRAGMA synchronous";
        var synchronous = (long)(await command.ExecuteScalarAsync(Cancel))!;
        command.CommandText = "PRAGMA journal_mode";
        var journal = (string)(await command.ExecuteScalarAsync(Cancel))!;

        Assert.Equal((2, "wal"), (synchronous, journal));
    }

    /// <summary>Simulates a full disk by preventing the database file from growing.</summary>
    private sealed class SmallDisk : DbCommandInterceptor
    {
        private const long Plenty = 1_000_000;

        public bool IsFull { get; set; }

        public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            Limit(command);
            return ValueTask.FromResult(result);
        }

        public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result,
            CancellationToken cancellationToken = default)
        {
            Limit(command);
            return ValueTask.FromResult(result);
        }

        // SQLite raises a lower page limit to the current file size, so a limit of 1 only prevents growth.
        private void Limit(DbCommand command)
        {
            using var limit = command.Connection!.CreateCommand();
            limit.Transaction = command.Transaction;
#pragma warning disable CA2100 // The statement consists of constant text and a number.
            limit.CommandText = FormattableString.Invariant($"PRAGMA max_page_count = {(IsFull ? 1 : Plenty)}");
#pragma warning restore CA2100
            limit.ExecuteNonQuery();
        }
    }
}
