using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Engines.Swift;
using Millrace.Storage.S3;
using Millrace.Testing;

[assembly: AssemblyFixture(typeof(Millrace.Storage.Tests.S3.SharedSwift))]

namespace Millrace.Storage.Tests.S3;

/// <summary>The three-node cluster that all tests in this assembly share. It starts on first use.</summary>
public sealed class SharedSwift : IAsyncDisposable
{
    public const string Bucket = "millrace";

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly Lock _lock = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-swift-").FullName;
    private Task<SwiftCluster>? _cluster;
    private int _prefixes;

    public static AWSCredentials Credentials { get; } =
        new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey);

    /// <summary>
    /// Returns the running cluster, with the bucket created. Tests that inject faults must recover the cluster.
    /// </summary>
    public Task<SwiftCluster> ClusterAsync()
    {
        lock (_lock) return _cluster ??= StartAsync();
    }

    /// <summary>Returns store options with a unique key prefix.</summary>
    public async Task<S3ObjectStoreOptions> OptionsAsync() => new()
    {
        Endpoint = (await ClusterAsync()).Endpoint,
        Bucket = Bucket,
        Prefix = $"tests/{Interlocked.Increment(ref _prefixes)}/",
        PageObjects = 20,

        // Swift's creates are not atomic.
        AllowRacingCreates = true,
    };

    public S3ObjectStore Open(S3ObjectStoreOptions options, AWSCredentials? credentials = null) => new(
        Options.Create(options), new StorageMetrics(_services.GetRequiredService<IMeterFactory>()),
        TimeProvider.System, () => new Guid(RandomNumberGenerator.GetBytes(16)), seed: 1, credentials ?? Credentials);

    /// <summary>Returns the start info for a child process that uses the same bucket and prefix.</summary>
    public static ProcessStartInfo CreateStartInfo(S3ObjectStoreOptions options, AWSCredentials credentials)
    {
        var keys = credentials.GetCredentials();
        return new(
            "dotnet", [TestFiles.Victim, "store", "s3", options.Endpoint!.AbsoluteUri, options.Bucket, options.Prefix])
        {
            Environment =
            {
                ["AWS_ACCESS_KEY_ID"] = keys.AccessKey,
                ["AWS_SECRET_ACCESS_KEY"] = keys.SecretKey,
            },
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null) await (await _cluster).DisposeAsync();
        await _services.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<SwiftCluster> StartAsync()
    {
        var cluster = await SwiftCluster.StartAsync(_folder, 3, CancellationToken.None);
        using var client = new AmazonS3Client(
            Credentials,
            new AmazonS3Config { ServiceURL = cluster.Endpoint.AbsoluteUri, ForcePathStyle = true });
        await client.PutBucketAsync(Bucket);
        return cluster;
    }
}
