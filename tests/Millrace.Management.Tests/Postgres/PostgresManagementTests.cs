namespace Millrace.Management.Tests.Postgres;

/// <summary>Runs the management contract on PostgreSQL.</summary>
[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class PostgresManagementTests(SharedPostgres postgres) : ManagementContract
{
    protected override async Task<Dictionary<string, string?>> NewStoreAsync(string folder) =>
        TestApp.Postgres(folder, await postgres.NewDatabaseAsync());
}
