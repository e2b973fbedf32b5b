using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;
using Millrace.Management.Operators;
using Millrace.Management.Regions;
using Millrace.Management.Store;
using Npgsql;

namespace Millrace.Management.Import;

/// <summary>
/// Fills a region's PostgreSQL database from that of a single server. No role can open the database between
/// <see cref="BeginAsync"/> and <see cref="FinishAsync"/>. Methods throw <see cref="ManagementStoreException"/> if the
/// database fails or has data of its own.
/// </summary>
/// <param name="server">An ID that distinguishes the server from all others.</param>
public sealed class DatabaseImport(StoreOptions target, string server, TimeProvider time) : IDisposable
{
    private const string Actor = "millrace";

    private const string HasTablesSql =
        "SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = current_schema()) AS \"Value\"";

    private readonly DatabaseConnector _database = new(Options.Create(target), []);

    /// <summary>Checks that the database can be filled, without changing it.</summary>
    public Task CheckAsync(CancellationToken cancellationToken) =>
        RunLockedAsync(_ => Task.CompletedTask, cancellationToken);

    /// <summary>Reserves the database, and creates its tables.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        await RunLockedAsync(
            db => ImportMark.WriteAsync(db, server, isComplete: false, cancellationToken), cancellationToken);
        await _database.ReadAsync(async db =>
        {
            await db.Database.MigrateAsync(cancellationToken);
            return true;
        });
    }

    /// <summary>Copies and verifies all tables in one transaction. Returns the number of rows.</summary>
    /// <param name="path">The SQLite database, which must not change meanwhile.</param>
    public async Task<long> CopyAsync(string path, CancellationToken cancellationToken)
    {
        var rows = 0L;
        var file = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
        };
        await RunLockedAsync(
            async db =>
            {
                await using var source = new SqliteConnection(file.ConnectionString);
                await source.OpenAsync(cancellationToken);
                var connection = (NpgsqlConnection)db.Database.GetDbConnection();
                rows = await new TableCopy(source, connection, cancellationToken).RunAsync();
            },
            cancellationToken);
        return rows;
    }

    /// <summary>Records the region's public URL and buckets, and returns a new token for the first owner.</summary>
    /// <param name="stores">The IDs by <see cref="Core.Identity.StoreKinds"/>.</param>
    public async Task<string> AdoptAsync(
        string region, Uri url, IReadOnlyDictionary<string, string> stores, CancellationToken cancellationToken)
    {
        await RunLockedAsync(
            db =>
            {
                db.DefaultUrls.Add(new() { Url = url.AbsoluteUri });
                return db.SaveChangesAsync(cancellationToken);
            },
            cancellationToken);
        var changes = new ChangeLog(_database, new ChangeSignal(), time);
        var identities = new StoreIdentityRepository(changes, _database);
        foreach (var (kind, id) in stores)
        {
            if ((await identities.OfferAsync(Actor, region, kind, id, cancellationToken)).Error is { } error)
                throw new ManagementStoreException(error.Message);
        }
        return await new OperatorTokens(changes, _database).ResetAsync(cancellationToken);
    }

    /// <summary>Lets the roles open the database.</summary>
    public Task FinishAsync(CancellationToken cancellationToken) => RunLockedAsync(
        db => ImportMark.WriteAsync(db, server, isComplete: true, cancellationToken), cancellationToken);

    public void Dispose() => _database.Dispose();

    private Task<bool> RunLockedAsync(Func<ManagementDb, Task> act, CancellationToken cancellationToken) =>
        _database.ReadAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
            await db.Database.ExecuteSqlAsync(
                $"SELECT pg_advisory_xact_lock({DatabaseMigrator.PostgresLock})", cancellationToken);
            await RejectOwnDataAsync(db, cancellationToken);
            await act(db);
            await transaction.CommitAsync(cancellationToken);
            return true;
        });

    private async Task RejectOwnDataAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var owner = await ImportMark.FindServerAsync(db, cancellationToken);
        if (owner == server) return;
        if (!await db.Database.SqlQueryRaw<bool>(HasTablesSql).SingleAsync(cancellationToken)) return;
        var cause = owner is null
            ? "its roles have started. If they serve this server's tenants, the move is complete"
            : "another server is being moved into it. Check --data";
        throw new ManagementStoreException(
            $"The region's database has data of its own, because {cause}. Starting again discards the region's "
            + "database, bucket and ledger. See 'Go back' in docs/operate/move-to-a-region.md.");
    }
}
