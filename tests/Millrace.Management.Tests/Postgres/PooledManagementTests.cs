namespace Millrace.Management.Tests.Postgres;

/// <summary>Runs the management contract on PostgreSQL behind PgBouncer in transaction pooling mode.</summary>
[Collection(nameof(PostgresTests))]
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class PooledManagementTests(SharedPostgres postgres) : ManagementContract
{
    protected override async Task<Dictionary<string, string?>> NewStoreAsync(string folder) =>
        TestApp.Postgres(folder, await postgres.NewPooledDatabaseAsync());
}
