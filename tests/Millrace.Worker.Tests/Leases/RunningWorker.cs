using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Millrace.Core.Availability;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Edges;
using Millrace.Worker.Leases;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Tests.Leases;

/// <summary>Settings shared by the test doubles.</summary>
internal static class Doubles
{
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
}

/// <summary>A worker with real kernels and an in-memory queue, edge and poison ledger.</summary>
internal sealed class RunningWorker : IAsyncDisposable
{
    private readonly IHost _host;

    private RunningWorker(KernelPoolOptions pool, LeaseOptions leases)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKernelPool();
        builder.Services.AddWorkerLeases();
        builder.Services.AddSingleton(Options.Create(pool));
        builder.Services.AddSingleton(Options.Create(leases));
        builder.Services.AddSingleton<ITicketQueue>(Queue);
        builder.Services.AddSingleton<IEdgeLink>(Edge);
        builder.Services.AddSingleton<IPoisonLedger>(Ledger);
        builder.Services.AddSingleton<IStrikeReporter>(OtherEdge);
        _host = builder.Build();
    }

    public MemoryQueue Queue { get; } = new();

    public MemoryEdge Edge { get; } = new();

    public MemoryLedger Ledger { get; } = new();

    public LaggingEdge OtherEdge { get; } = new();

    public KernelPool Pool => _host.Services.GetRequiredService<KernelPool>();

    /// <summary>The worker's availability counts so far.</summary>
    public ResponseCounts Counts =>
        _host.Services.GetRequiredService<ResponseCounters>().GetCounter(ServiceDefinition.Worker).Read()[^1].Counts;

    public KernelSlots Slots => _host.Services.GetRequiredService<KernelSlots>();

    public LeaseHealth Health => _host.Services.GetRequiredService<LeaseHealth>();

    public EdgeClocks Clocks => _host.Services.GetRequiredService<EdgeClocks>();

    public string Build => _host.Services.GetRequiredService<LocalWorker>().Build;

    public PoisonDetector Detector => _host.Services.GetRequiredService<PoisonDetector>();

    public EdgePaces Paces => _host.Services.GetRequiredService<EdgePaces>();

    public static KernelPoolOptions Faulty => TestKernel.Options(TestFiles.FaultyKernel);

    public static async Task<RunningWorker> StartAsync(
        KernelPoolOptions? pool = null, LeaseOptions? leases = null, Action<RunningWorker>? prepare = null)
    {
        var running = new RunningWorker(pool ?? Faulty, leases ?? new LeaseOptions());
        prepare?.Invoke(running);
        await running._host.StartAsync(TestContext.Current.CancellationToken);
        return running;
    }

    /// <summary>Creates a ticket and registers its source image with the edge.</summary>
    public Ticket Ticket(
        byte[] source, string transform = "width=100", byte[]? watermark = null, string tenant = "tenant",
        Lane lane = Lane.Interactive)
    {
        var ticket = new Ticket
        {
            Id = Guid.CreateVersion7(DateTimeOffset.UnixEpoch),
            Tenant = tenant,
            Lane = lane,
            Cell = 0,
            Transform = transform,
            Source = Core.Tickets.Ticket.InProcessSource,
            ContentHash = Convert.ToHexStringLower(SHA256.HashData(source)),
            SourceBytes = source.Length,
            Deadline = TimeProvider.System.GetUtcNow() + Doubles.WaitTimeout,
            Remaining = Doubles.WaitTimeout,
        };
        Edge.Hold(ticket, source, watermark);
        return ticket;
    }

    /// <summary>Enqueues a ticket, then waits until the edge has the outcome and the lease is completed.</summary>
    public async Task<ConversionOutcome> ConvertAsync(Ticket ticket, int deliveries = 1)
    {
        // Like a real queue, redeliver a ticket that has waited too long for a kernel.
        while (await Queue.Put(ticket, deliveries++).End is { } delay)
        {
            Assert.Equal(TimeSpan.Zero, delay);
            Assert.InRange(deliveries, 1, new LeaseOptions().DeliveriesMax);
        }
        return await Edge.WaitForOutcomeAsync(ticket);
    }

    /// <summary>Waits until every terminated regular kernel has been replaced.</summary>
    public Task WaitForFullPoolAsync() => Wait.UntilAsync(() => Pool.ProcessIds.Count > Pool.Concurrency);

    public void BeginShutdown() => _host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

    public Task StopAsync() => _host.StopAsync(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(CancellationToken.None);
        if (_host is IAsyncDisposable disposable) await disposable.DisposeAsync();
        else _host.Dispose();
    }
}
