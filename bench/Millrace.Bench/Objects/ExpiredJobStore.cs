using System.Security.Cryptography;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Harness.Running;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Storage.Files;
using Millrace.Storage.S3;

namespace Millrace.Bench.Objects;

/// <summary>An object store that is filled with expired durable jobs.</summary>
internal sealed class ExpiredJobStore : IAsyncDisposable
{
    private const int Tenants = 20;
    private const int PutConcurrency = 64;
    private static readonly TimeSpan Age = TimeSpan.FromDays(20);

    private readonly ServiceProvider _services;
    private readonly RegionStore? _region;

    private ExpiredJobStore(string name, ServiceProvider services, RegionStore? region) =>
        (Name, _services, _region) = (name, services, region);

    /// <summary>Label in the results table.</summary>
    public string Name { get; }

    public IObjectStore Store => _services.GetRequiredService<IObjectStore>();

    /// <summary>Opens a file object store in the given directory.</summary>
    public static ExpiredJobStore OpenFiles(string folder) => new(
        "files", Provider(services => services.AddFileObjectStore(), ("Storage:Files:Folder", folder)), null);

    /// <summary>Starts a single-node OpenStack Swift server and opens it through the S3 API.</summary>
    public static async Task<ExpiredJobStore> OpenS3Async(string folder, CancellationToken cancellationToken)
    {
        var region = await RegionStore.StartAsync(
            folder, EngineHost.Loopback, EngineHost.Here(1), cancellationToken);
        foreach (var (name, value) in RegionStore.Environment) Environment.SetEnvironmentVariable(name, value);
        var settings = region.Settings["S3"]!.AsObject()
            .Select(setting => ("Storage:S3:" + setting.Key, setting.Value!.ToString())).ToArray();
        return new("S3 (Swift)", Provider(services => services.AddS3ObjectStore(), settings), region);
    }

    /// <summary>Stores expired jobs, each with a record, claim, outcome, source image and result.</summary>
    public async Task FillAsync(int jobs, CancellationToken cancellationToken)
    {
        var (objects, source, result) =
            (new JobRepository(Store), RandomNumberGenerator.GetBytes(100_000), RandomNumberGenerator.GetBytes(20_000));
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = PutConcurrency,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, jobs, options, async (number, token) =>
        {
            var record = Record($"tenant-{number % Tenants}", TimeProvider.System.GetUtcNow() - Age);
            var attempt = Guid.CreateVersion7(record.AcceptedAt);
            var failure = new JobFailure(ConversionFailure.Damaged, "");
            await Store.PutAsync(record.Source.Key, source, PutMode.Create, token);
            await objects.CreateAsync(record, token);
            await objects.ClaimAsync(
                record.Tenant, new JobClaim(record.Id, JobClaimant.Worker, "w", record.AcceptedAt, 1), token);
            await Store.PutAsync(JobKeys.Result(record.Tenant, record.Id, attempt, 0), result, PutMode.Create, token);
            await objects.FinishAsync(JobOutcome.Failed(record, failure, attempt, 1, record.AcceptedAt), token);
        });
    }

    /// <summary>Returns whether any job remains in the store.</summary>
    public async Task<bool> HasJobsAsync(CancellationToken cancellationToken)
    {
        await foreach (var _ in Store.ListAsync(JobKeys.Jobs, null, cancellationToken)) return true;
        return false;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        if (_region is not null) await _region.DisposeAsync();
    }

    private static JobRecord Record(string tenant, DateTimeOffset at)
    {
        var id = Guid.CreateVersion7(at);
        var header = new ImageHeader(ImageFormat.Jpeg, 640, 480);
        return new JobRecord
        {
            Id = id,
            Tenant = tenant,
            AcceptedAt = at,
            ExpiresAt = at.AddDays(1),
            Source = new JobSource(JobKeys.Source(tenant, id), new string('0', 64), 100_000, header),
            Transforms = [new JobTransform(JobTransform.DefaultName, "width=300")],
        };
    }

    private static ServiceProvider Provider(
        Action<IServiceCollection> add, params (string Key, string Value)[] settings)
    {
        var services = new ServiceCollection();
        services.AddLogging().AddMetrics().AddSingleton<IConfiguration>(new ConfigurationBuilder()
            .AddInMemoryCollection(settings.ToDictionary(each => each.Key, each => (string?)each.Value)).Build());
        add(services);
        return services.BuildServiceProvider();
    }
}
