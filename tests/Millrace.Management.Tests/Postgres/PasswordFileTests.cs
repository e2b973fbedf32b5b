using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Management.Store;
using Npgsql;

namespace Millrace.Management.Tests.Postgres;

[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class PasswordFileTests(SharedPostgres postgres) : IDisposable
{
    private readonly string _file = Path.GetTempFileName();
    private readonly string _user = "u" + RandomNumberGenerator.GetHexString(12, lowercase: true);

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task Connect_AfterThePasswordHasChanged_ReadsTheFileAgain()
    {
        var server = await postgres.ServerAsync();
        await server.QueryAsync($"CREATE ROLE {_user} LOGIN SUPERUSER PASSWORD 'old'", Cancel);
        await File.WriteAllTextAsync(_file, "old\n", Cancel);
        await using var services = await CreateServicesAsync();
        var database = services.GetRequiredService<DatabaseConnector>();
        await using (var db = database.Open()) await db.Database.MigrateAsync(Cancel);

        await server.QueryAsync($"ALTER ROLE {_user} PASSWORD 'new'", Cancel);
        await Assert.ThrowsAsync<ManagementStoreException>(() => QueryAsync(database));
        await File.WriteAllTextAsync(_file, "", Cancel);
        await Assert.ThrowsAsync<ManagementStoreException>(() => QueryAsync(database));
        await File.WriteAllTextAsync(_file, "new\n", Cancel);

        Assert.True(await QueryAsync(database));
    }

    private static Task<bool> QueryAsync(DatabaseConnector database) =>
        database.ReadAsync(db => db.Counter.AnyAsync(Cancel));

    // Without a pool, every query has to log in.
    private async Task<ServiceProvider> CreateServicesAsync()
    {
        var connection = new NpgsqlConnectionStringBuilder(await postgres.NewDatabaseAsync())
        {
            Username = _user,
            Pooling = false,
        };
        var options = new StoreOptions { Postgres = connection.ConnectionString, PasswordFile = _file };
        return new ServiceCollection().AddSingleton(Options.Create(options)).AddSingleton<DatabaseConnector>()
            .BuildServiceProvider();
    }
}
