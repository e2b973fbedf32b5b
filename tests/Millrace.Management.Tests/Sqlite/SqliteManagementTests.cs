namespace Millrace.Management.Tests.Sqlite;

/// <summary>Runs the management contract on SQLite.</summary>
public sealed class SqliteManagementTests : ManagementContract
{
    // A single server has fewer tenants than a region.
    protected override int BulkTenantCount => 20_000;

    protected override Task<Dictionary<string, string?>> NewStoreAsync(string folder) =>
        Task.FromResult(TestApp.Sqlite(folder));
}
