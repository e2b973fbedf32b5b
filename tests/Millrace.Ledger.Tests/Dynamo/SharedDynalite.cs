using Amazon.DynamoDBv2;
using Amazon.Runtime;
using Microsoft.Extensions.Options;
using Millrace.Engines;
using Millrace.Engines.Dynalite;
using Millrace.Ledger.Dynamo;

[assembly: AssemblyFixture(typeof(Millrace.Ledger.Tests.Dynamo.SharedDynalite))]

namespace Millrace.Ledger.Tests.Dynamo;

/// <summary>A dynalite server shared by all tests in this assembly and started on first use.</summary>
public sealed class SharedDynalite : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-dynalite-").FullName;
    private Task<DynaliteServer>? _server;
    private int _tables;

    public static AWSCredentials Credentials { get; } =
        new BasicAWSCredentials(DynaliteServer.AccessKey, DynaliteServer.SecretKey);

    /// <summary>Returns the running server. Tests that stop or pause the server must restore it.</summary>
    public Task<DynaliteServer> ServerAsync()
    {
        lock (_lock) return _server ??= DynaliteServer.StartAsync(_folder, EngineHost.Loopback);
    }

    /// <summary>Returns ledger options with a unique table name and a small page size that forces pagination.</summary>
    public async Task<DynamoLedgerOptions> OptionsAsync() => new()
    {
        Endpoint = (await ServerAsync()).Endpoint,
        Table = $"usage-{Interlocked.Increment(ref _tables)}",
        PageItems = 7,
        RetryDelay = TimeSpan.FromMilliseconds(5),
        ProbeInterval = TimeSpan.FromMilliseconds(20),
    };

    public static DynamoLedger Open(DynamoLedgerOptions options) =>
        new(Options.Create(options), LedgerDependencies.Metrics(), TimeProvider.System, seed: 1, Credentials);

    /// <summary>Creates a DynamoDB client for direct access to the server.</summary>
    public async Task<AmazonDynamoDBClient> ClientAsync() => new(
        Credentials, new AmazonDynamoDBConfig { ServiceURL = (await ServerAsync()).Endpoint.AbsoluteUri });

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await (await _server).DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
