using Millrace.Management.Store;
using Npgsql;

namespace Millrace.Management.Tests.Postgres;

[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class PostgresFailoverTests(SharedPostgres postgres) : IDisposable
{
    private const string TwoHosts = ";Host=127.0.0.1,127.0.0.1;Host Recheck Seconds=1";

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    // A session keeps the default that its database had when it connected. Like a connection to a server that remains
    // a standby, it rejects writes for as long as it lives.
    [Theory]
    [InlineData("")]
    [InlineData(TwoHosts)]
    public async Task Change_AfterTheAddressLedToAReadOnlyServer_Succeeds(string hosts)
    {
        var database = await postgres.NewDatabaseAsync();
        await (await TestApp.OpenAsync(TestApp.Postgres(_folder, database + ";Pooling=false"))).DisposeAsync();
        await SetReadOnlyAsync(database, true);
        await using var app = await TestApp.OpenAsync(TestApp.Postgres(_folder, database + hosts));
        await Assert.ThrowsAsync<ManagementStoreException>(
            () => app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel));
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => app.Tenants.FindAsync("t-any", Cancel)));

        await SetReadOnlyAsync(database, false);

        Assert.Null((await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel)).Error);
    }

    [Theory]
    [InlineData("Host=a,b", "primary")]
    [InlineData("Host=a,b;Target Session Attributes=any", "any")]
    [InlineData("Host=a", null)]
    public void ConnectionString_WithSeveralHosts_SelectsThePrimary(string configured, string? expected)
    {
        var built = DatabaseConnector.BuildConnectionString(new StoreOptions { Postgres = configured });

        Assert.Equal(expected, new NpgsqlConnectionStringBuilder(built).TargetSessionAttributes);
    }

    [Theory]
    [InlineData("")]
    [InlineData(TwoHosts)]
    public async Task Start_OnAStandby_WaitsForItsPromotion(string hosts)
    {
        var (server, database) = (await postgres.ServerAsync(), await postgres.NewDatabaseAsync());
        await server.DemoteAsync(Cancel);
        var opening = TestApp.OpenAsync(TestApp.Postgres(_folder, database + hosts));
        await Task.WhenAny(opening, Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Cancel));

        await server.QueryAsync("SELECT pg_promote()", Cancel);
        await using var app = await opening;

        Assert.Null((await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel)).Error);
    }

    private async Task SetReadOnlyAsync(string database, bool isReadOnly)
    {
        var name = new NpgsqlConnectionStringBuilder(database).Database;
        await (await postgres.ServerAsync()).QueryAsync(
            $"ALTER DATABASE {name} SET default_transaction_read_only = {isReadOnly}", Cancel);
    }
}
