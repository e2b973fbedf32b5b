using System.Security.Cryptography;
using Millrace.Engines.Postgres;
using Npgsql;

[assembly: AssemblyFixture(typeof(Millrace.Management.Tests.Postgres.SharedPostgres))]

namespace Millrace.Management.Tests.Postgres;

/// <summary>
/// The server that all tests of this assembly share, started by the first that asks; each test has a database of its
/// own.
/// </summary>
public sealed class SharedPostgres : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly string _folder = MakeFolder();
    private Task<PostgresServer>? _server;
    private Task<PostgresPooler>? _pooler;

    /// <summary>The server, running: tests that harm it repair it.</summary>
    public Task<PostgresServer> ServerAsync()
    {
        lock (_lock) return _server ??= PostgresServer.StartAsync(_folder, CancellationToken.None);
    }

    /// <summary>What connects to a new and empty database.</summary>
    public async Task<string> NewDatabaseAsync() => (await ServerAsync()).ConnectionString(await MakeDatabaseAsync());

    /// <summary>The same through a PgBouncer, which all tests share too.</summary>
    public async Task<string> NewPooledDatabaseAsync()
    {
        var name = await MakeDatabaseAsync();
        Task<PostgresPooler> pooler;
        lock (_lock) pooler = _pooler ??= PoolAsync();
        return (await pooler).ConnectionString(name);
    }

    private async Task<PostgresPooler> PoolAsync() => await (await ServerAsync()).PoolAsync(CancellationToken.None);

    private async Task<string> MakeDatabaseAsync()
    {
        var server = await ServerAsync();
        var name = "d" + RandomNumberGenerator.GetHexString(12, lowercase: true);
        await using var connection = new NpgsqlConnection(server.ConnectionString("postgres") + ";Pooling=false");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // the name is of hexadecimal digits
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

    // The server's account must get there.
    private static string MakeFolder()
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

/// <summary>Tests that share the server run one after the other: some of them kill it.</summary>
[CollectionDefinition(nameof(PostgresTests))]
public sealed class PostgresTests;
