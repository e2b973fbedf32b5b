using Millrace.Management.Tenants;
using Npgsql;

namespace Millrace.Management.Tests.Postgres;

/// <summary>
/// A quick check of the behavior that PgBouncer is most likely to break. The long test run covers the full contract.
/// </summary>
[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class PoolerTests(SharedPostgres postgres) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pooler-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Start_WithConcurrentReplicas_LeavesNoAdvisoryLock()
    {
        var store = TestApp.Postgres(_folder, await postgres.NewPooledDatabaseAsync());

        var apps = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => TestApp.OpenAsync(store, null)));

        Assert.Equal(0L, await AdvisoryLocksAsync());
        Assert.Null((await apps[0].Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel)).Error);
        Assert.Null((await apps[1].Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel)).Error);
        foreach (var app in apps) await app.DisposeAsync();
    }

    private async Task<object?> AdvisoryLocksAsync()
    {
        var server = await postgres.ServerAsync();
        await using var connection = new NpgsqlConnection(server.ConnectionString("postgres") + ";Pooling=false");
        await connection.OpenAsync(Cancel);
        await using var command = connection.CreateCommand();
        command.CommandText = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'";
        return await command.ExecuteScalarAsync(Cancel);
    }
}
