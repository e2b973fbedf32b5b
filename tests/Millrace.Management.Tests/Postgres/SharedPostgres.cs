using System.Security.Cryptography;
using Millrace.Engines.Postgres;
using Npgsql;

[assembly: AssemblyFixture(typeof(Millrace.Management.Tests.Postgres.SharedPostgres))]

namespace Millrace.Management.Tests.Postgres;

/// <summary>
/// A PostgreSQL server shared by all tests in this assembly and started on first use. Each test gets its own database.
/// </summary>
public sealed class SharedPostgres : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly string _folder = CreateServerDirectory();
    private Task<PostgresServer>? _server;
    private Task<PostgresPooler>? _pooler;

    /// <summary>Returns the running server. Tests that kill the server must restart it.</summary>
    public Task<PostgresServer> ServerAsync()
    {
        lock (_lock) return _server ??= PostgresServer.StartAsync(_folder, CancellationToken.None);
    }

    /// <summary>Creates an empty database and returns its connection string.</summary>
    public async Task<string> NewDatabaseAsync() => (await ServerAsync()).ConnectionString(await CreateDatabaseAsync());

    /// <summary>
    /// Creates an empty database and returns a connection string that goes through the shared PgBouncer.
    /// </summary>
    public async Task<string> NewPooledDatabaseAsync()
    {
        var name = await CreateDatabaseAsync();
        Task<PostgresPooler> pooler;
        lock (_lock) pooler = _pooler ??= PoolAsync();
        return (await pooler).ConnectionString(name);
    }

    private async Task<PostgresPooler> PoolAsync() =>
        await (await ServerAsync()).StartPoolerAsync(CancellationToken.None);

    private async Task<string> CreateDatabaseAsync()
    {
        var server = await ServerAsync();
        var name = "d" + RandomNumberGenerator.GetHexString(12, lowercase: true);
        await using var connection = new NpgsqlConnection(server.ConnectionString("postgres") + ";Pooling=false");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // The name contains only hexadecimal digits.
        command.CommandText = $"CREATE DATABASE {name}";
#pragma warning restore CA2100
        await command.ExecuteNonQueryAsync();
        return name;
    }

    public async ValueTask DisposeAsync()
    {
        if (_pooler is not null) await (await _pooler).DisposeAsync();
        if (_server is not null) await (await _server).DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    // The account that runs the server must be able to enter this directory.
    private static string CreateServerDirectory()
    {
        var folder = Directory.CreateTempSubdirectory("millrace-postgres-").FullName;
        if (!OperatingSystem.IsWindows())
        {
            const UnixFileMode enter = UnixFileMode.OtherExecute | UnixFileMode.GroupExecute;
            File.SetUnixFileMode(folder, File.GetUnixFileMode(folder) | enter);
        }
        return folder;
    }
}

/// <summary>Runs the tests that share the server sequentially, because some of them kill it.</summary>
[CollectionDefinition(nameof(PostgresTests))]
public sealed class PostgresTests;
