using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Millrace.Core.Availability;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Objects;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Testing;
using Millrace.Worker.Jobs;
using Millrace.Worker.Leases;
using Millrace.Worker.Pool;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Jobs;

/// <summary>
/// A worker that processes durable jobs on real kernels, with an in-memory store, queue and poison ledger.
/// </summary>
internal sealed class JobWorker : IAsyncDisposable
{
    private readonly IHost _host;

    private JobWorker(JobOptions jobs, KernelPoolOptions pool, TimeProvider time)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKernelPool();
        builder.Services.AddWorkerLeases();
        builder.Services.AddWorkerJobs();
        builder.Services.AddSingleton(Options.Create(pool));
        builder.Services.AddSingleton(Options.Create(new LeaseOptions()));
        builder.Services.AddSingleton(Options.Create(jobs));
        builder.Services.AddSingleton<ITicketQueue>(Queue);
        builder.Services.AddSingleton<IObjectStore>(Store);
        builder.Services.AddSingleton<IEdgeLink>(new MemoryEdge());
        builder.Services.AddSingleton<IPoisonLedger>(Ledger);
        builder.Services.AddSingleton<IUsageRecorder>(Usage);
        builder.Services.AddSingleton(time);
        builder.Services.AddSingleton(new StoreConfirmation(() => IsStoreConfirmed));
        _host = builder.Build();
    }

    public bool IsStoreConfirmed { get; set; } = true;

    public TicketQueue Queue { get; } = new();

    public MemoryObjectStore Store { get; } = new();

    public MemoryLedger Ledger { get; } = new();

    public UsageList Usage { get; } = new();

    public JobRepository Objects => new(Store);

    public KernelPool Pool => _host.Services.GetRequiredService<KernelPool>();

    /// <summary>The worker's availability counts so far.</summary>
    public ResponseCounts Counts =>
        _host.Services.GetRequiredService<ResponseCounters>().GetCounter(ServiceDefinition.Worker).Read()[^1].Counts;

    public LeaseHealth Health => _host.Services.GetRequiredService<LeaseHealth>();

    public static async Task<JobWorker> StartAsync(
        JobOptions? jobs = null, KernelPoolOptions? pool = null, TimeProvider? time = null)
    {
        var running = new JobWorker(
            jobs ?? new JobOptions(), pool ?? RunningWorker.Faulty, time ?? TimeProvider.System);
        await running._host.StartAsync(Cancel);
        return running;
    }

    /// <summary>Stores a job as an edge would.</summary>
    public JobRecord Accept(
        byte[] source, string[] transforms, byte[]? watermark = null, string tenant = "tenant", TimeSpan? keep = null)
    {
        var id = Guid.CreateVersion7(TimeProvider.System.GetUtcNow());
        var record = new JobRecord
        {
            Id = id,
            Tenant = tenant,
            AcceptedAt = TimeProvider.System.GetUtcNow(),
            ExpiresAt = TimeProvider.System.GetUtcNow() + (keep ?? TimeSpan.FromDays(1)),
            Source = Stored(JobKeys.Source(tenant, id), source),
            Watermark = watermark is null ? null : Stored(JobKeys.Watermark(tenant, id), watermark),
            Transforms = [.. transforms.Select((transform, number) => new JobTransform($"t{number}", transform))],
            Webhook = "https://example.org/",
        };
        Store.Set(JobKeys.Record(tenant, id), JobSerializer.Write(record));
        return record;
    }

    /// <summary>
    /// Delivers a job's ticket to the worker. Returns null if the lease is completed, or the delay if it is released.
    /// </summary>
    public Task<TimeSpan?> LeaseAsync(JobRecord record, int deliveries = 1) =>
        Queue.Put(JobTickets.CreateBulk(record, 0, TimeProvider.System.GetUtcNow()), deliveries).End;

    /// <summary>Processes a job, asserts that its lease is completed, and returns the outcome.</summary>
    public async Task<JobOutcome> EndAsync(JobRecord record)
    {
        Assert.Null(await LeaseAsync(record));
        return (await OutcomeAsync(record))!;
    }

    public Task<JobOutcome?> OutcomeAsync(JobRecord record) =>
        Objects.GetOutcomeAsync(record.Tenant, record.Id, Cancel);

    public Task<JobClaim> ClaimAsync(JobRecord record, JobClaimant by, int starts) => Objects.ClaimAsync(
        record.Tenant, new JobClaim(record.Id, by, "somebody", TimeProvider.System.GetUtcNow(), starts), Cancel);

    /// <summary>Converts an image as an interactive request would.</summary>
    public Task<ConversionOutcome> InteractiveAsync(byte[] source, string transform) =>
        Pool.ConvertAsync(TestKernel.Request(source, transform), Cancel);

    public IReadOnlyList<string> Results(JobRecord record) =>
        [.. Store.Keys.Where(key => JobObject.Parse(ObjectKey.Parse(key)) is { Part: JobPart.Result } one
            && one.Id == record.Id)];

    public Task StopAsync() => _host.StopAsync(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(CancellationToken.None);
        if (_host is IAsyncDisposable disposable) await disposable.DisposeAsync();
        else _host.Dispose();
    }

    private JobSource Stored(ObjectKey key, byte[] bytes)
    {
        Store.Set(key, bytes);
        var header = HeaderProbe.Read(bytes).Value ?? new ImageHeader(ImageFormat.Jpeg, 1, 1);
        return new(key, Convert.ToHexStringLower(SHA256.HashData(bytes)), bytes.Length, header);
    }
}

/// <summary>
/// A queue that delivers leases created by the test and records the tickets that the worker enqueues.
/// </summary>
internal sealed class TicketQueue : ITicketQueue
{
    private readonly Channel<MemoryLease> _leases = Channel.CreateUnbounded<MemoryLease>();

    public ConcurrentQueue<Ticket> Enqueued { get; } = [];

    public bool IsFull { get; set; }

    /// <summary>Called before a ticket is stored.</summary>
    public Action<Ticket>? OnEnqueue { get; set; }

    public IReadOnlyList<CellHealth> Health => [new CellHealth(0, true, "", [])];

    public MemoryLease Put(Ticket ticket, int deliveries)
    {
        var lease = new MemoryLease(ticket, deliveries, []);
        _leases.Writer.TryWrite(lease);
        return lease;
    }

    public Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        if (IsFull) return Task.FromResult(EnqueueOutcome.Full);
        OnEnqueue?.Invoke(ticket);
        Enqueued.Enqueue(TicketSerializer.Read(TicketSerializer.Write(ticket)).Value!);
        return Task.FromResult(EnqueueOutcome.Stored);
    }

    public async IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var lease in _leases.Reader.ReadAllAsync(cancellationToken)) yield return lease;
    }
}
