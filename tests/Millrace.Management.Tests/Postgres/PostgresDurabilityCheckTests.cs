using Millrace.Management.Store;
using Npgsql;

namespace Millrace.Management.Tests.Postgres;

[Collection(nameof(PostgresTests))]
public sealed class PostgresDurabilityCheckTests(SharedPostgres postgres)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Ask_OfADatabaseThatMayForgetWhatItAcknowledged_HasTheStatementThatMendsIt()
    {
        var database = await postgres.NewPooledDatabaseAsync();
        var name = new NpgsqlConnectionStringBuilder(database).Database;
        await RunAsync($"ALTER DATABASE {name} SET synchronous_commit = off");

        var (server, advice) = await PostgresDurabilityCheck.RunAsync(database, null, Token);
        Assert.StartsWith("PostgreSQL 1", server, StringComparison.Ordinal);
        await RunAsync(Assert.Single(advice).Split(": ")[1]);

        // The pooler's session is from before it.
        Assert.Empty((await PostgresDurabilityCheck.RunAsync(await DirectAsync(name!), null, Token)).Advice);
    }

    private async Task<string> DirectAsync(string database) =>
        (await postgres.ServerAsync()).ConnectionString(database);

    private async Task RunAsync(string statement)
    {
        await using var connection = new NpgsqlConnection(await DirectAsync("postgres") + ";Pooling=false");
        await connection.OpenAsync(Token);
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // the statement is a constant of this file
        command.CommandText = statement;
#pragma warning restore CA2100
        await command.ExecuteNonQueryAsync(Token);
    }
}
