using Amazon.S3;
using Millrace.Engines;
using Millrace.Engines.Dynalite;
using Millrace.Engines.Minio;
using Millrace.Engines.Postgres;
using Npgsql;

namespace Millrace.Servers.Tests.Move;

/// <summary>PostgreSQL, a bucket and a ledger, in which each test has its own database, prefix and table.</summary>
public sealed class MoveEngines : IAsyncLifetime
{
    public const string Bucket = "photos";

    private const string Policy = """
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::*"}]}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-move-").FullName;
    private readonly string _database = Directory.CreateTempSubdirectory("millrace-postgres-").FullName;
    private int _number;

    internal MinioServer Minio { get; } = new();

    internal PostgresServer Postgres { get; private set; } = null!;

    internal DynaliteServer Ledger { get; private set; } = null!;

    internal AmazonS3Client S3 { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await Minio.StartAsync(Bucket, Policy);
        Postgres = await PostgresServer.StartAsync(_database, CancellationToken.None);
        Ledger = await DynaliteServer.StartAsync(_folder, EngineHost.Loopback);
        S3 = new(MinioServer.AccessKey, MinioServer.SecretKey, new AmazonS3Config
        {
            ServiceURL = Minio.Endpoint.AbsoluteUri,
            ForcePathStyle = true,
        });
    }

    public async ValueTask DisposeAsync()
    {
        S3?.Dispose();
        if (Ledger is not null) await Ledger.DisposeAsync();
        if (Postgres is not null) await Postgres.DisposeAsync();
        await Minio.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        Directory.Delete(_database, recursive: true);
    }

    internal async Task<NpgsqlConnection> OpenAsync(string database)
    {
        var connection = new NpgsqlConnection(Postgres.ConnectionString(database) + ";Pooling=false");
        await connection.OpenAsync(Cancel);
        return connection;
    }

    internal static async Task<object?> QueryAsync(NpgsqlConnection connection, string sql)
    {
#pragma warning disable CA2100 // The statements come from the tests.
        await using var command = new NpgsqlCommand(sql, connection);
#pragma warning restore CA2100
        return await command.ExecuteScalarAsync(Cancel);
    }

    internal string TakeName() => $"move{Interlocked.Increment(ref _number)}";
}
