using Millrace.Management.Store;
using Npgsql;

namespace Millrace.Management.Tests.Postgres;

[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class PostgresDurabilityCheckTests(SharedPostgres postgres)
{
    [Fact]
    public async Task Run_WhenSynchronousCommitIsOff_ReturnsTheStatementThatFixesIt()
    {
        var database = await postgres.NewPooledDatabaseAsync();
        var name = new NpgsqlConnectionStringBuilder(database).Database;
        await RunAsync($"ALTER DATABASE {name} SET synchronous_commit = off");

        var (server, advice) = await PostgresDurabilityCheck.RunAsync(database, null, Cancel);
        Assert.StartsWith("PostgreSQL 1", server, StringComparison.Ordinal);
        await RunAsync(Assert.Single(advice).Split(": ")[1]);

        // Connect directly, because the pooled session still has the old setting.
        Assert.Empty((await PostgresDurabilityCheck.RunAsync(await DirectAsync(name!), null, Cancel)).Advice);
    }

    private async Task<string> DirectAsync(string database) =>
        (await postgres.ServerAsync()).ConnectionString(database);

    private async Task RunAsync(string statement)
    {
        await using var connection = new NpgsqlConnection(await DirectAsync("postgres") + ";Pooling=false");
        await connection.OpenAsync(Cancel);
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // The statement does not contain user input.
        command.CommandText = statement;
#pragma warning restore CA2100
        await command.ExecuteNonQueryAsync(Cancel);
    }
}
