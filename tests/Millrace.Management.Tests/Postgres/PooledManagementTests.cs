namespace Millrace.Management.Tests.Postgres;

/// <summary>The contract, in PostgreSQL behind a PgBouncer that lends its sessions to transactions.</summary>
[Collection(nameof(PostgresTests))]
[Trait("Length", "long")]
public sealed class PooledManagementTests(SharedPostgres postgres) : ManagementContract
{
    protected override async Task<Dictionary<string, string?>> NewStoreAsync(string folder) =>
        TestApp.Postgres(folder, await postgres.NewPooledDatabaseAsync());
}
