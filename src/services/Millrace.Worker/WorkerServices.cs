using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Availability;
using Millrace.Core.Jobs;
using Millrace.Core.Retries;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Worker.Edges;
using Millrace.Worker.Jobs;
using Millrace.Worker.Leases;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker;

/// <summary>Registers the services of a worker, which can run standalone or within a combined server process.</summary>
public static class WorkerServices
{
    /// <summary>
    /// Additional shutdown time after the drain timeout, for delivering results and requeuing unfinished tickets.
    /// </summary>
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Registers a kernel pool that starts and stops with the host, and a <see cref="ConvertImage"/> delegate that uses
    /// the pool. <see cref="ImageLimits"/> and <see cref="TimeProvider"/> are added if they are not registered yet.
    /// Options are bound to the section <c>Worker:Pool</c>.
    /// </summary>
    public static IServiceCollection AddKernelPool(this IServiceCollection services)
    {
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(new ImageLimits());
        services.AddSettings<KernelPoolOptions>();
        services.AddSingleton<WorkerMetrics>();
        services.AddSingleton<KernelPool>();
        services.AddHostedService(provider => provider.GetRequiredService<KernelPool>());
        services.AddSingleton<ConvertImage>(provider => provider.GetRequiredService<KernelPool>().ConvertAsync);
        return services;
    }

    /// <summary>
    /// Registers the loop that leases and processes tickets, together with <see cref="LeaseHealth"/>,
    /// <see cref="LocalWorker"/> and a factory for <see cref="WorkerIdentity"/>. Requires an <c>ITicketQueue</c>, an
    /// <see cref="IEdgeLink"/> and an <c>IPoisonLedger</c>. Call <see cref="AddKernelPool"/> first, so that the kernels
    /// start before the loop and stop after it. Options are bound to the section <c>Worker:Leases</c>.
    /// </summary>
    public static IServiceCollection AddWorkerLeases(this IServiceCollection services)
    {
        services.AddSettings<LeaseOptions>();
        services.TryAddSingleton<Func<Guid>>(provider =>
        {
            var time = provider.GetRequiredService<TimeProvider>();
            return () => Guid.CreateVersion7(time.GetUtcNow());
        });
        services.AddSingleton(provider =>
            new Jitter(new Random(provider.GetRequiredService<Func<Guid>>()().GetHashCode())));
        services.AddSingleton<LocalWorker>();
        services.AddSingleton<Func<WorkerIdentity>>(provider =>
        {
            var self = provider.GetRequiredService<LocalWorker>();
            return () => self.Identity;
        });
        services.AddSingleton<EdgeClocks>();
        services.AddSingleton<EdgePaces>();
        services.TryAddSingleton<ResponseCounters>();
        services.AddSingleton<LeaseMetrics>();
        services.AddSingleton<LeaseHealth>();
        services.AddSingleton<KernelSlots>();
        services.AddSingleton<PendingStrikes>();
        services.AddSingleton<PoisonDetector>();
        services.AddSingleton<IKernelProvider>(provider => provider.GetRequiredService<KernelPool>());
        services.AddSingleton<KernelScheduler>();
        services.AddSingleton<RetryingEdgeClient>();
        services.AddSingleton<LeaseHandler>();
        services.AddSingleton<LeaseLoop>();
        services.AddHostedService(provider => provider.GetRequiredService<PendingStrikes>());
        services.AddHostedService(provider => provider.GetRequiredService<LeaseLoop>());
        services.AddOptions<HostOptions>().PostConfigure<IOptions<KernelPoolOptions>>(ExtendShutdownTimeout);
        return services;
    }

    /// <summary>
    /// Registers the processing of durable jobs. Requires <see cref="AddWorkerLeases"/>, an <c>IObjectStore</c> and an
    /// <c>IUsageRecorder</c>. Options are bound to the section <c>Worker:Jobs</c>.
    /// </summary>
    public static IServiceCollection AddWorkerJobs(this IServiceCollection services)
    {
        services.AddSettings<JobOptions>();
        services.TryAddSingleton<JobRepository>();
        services.AddSingleton<JobImageStore>();
        services.AddSingleton<JobConversion>();
        services.AddSingleton<JobFollowUps>();
        services.AddSingleton<JobHandler>();
        services.AddSingleton<IDurableJobHandler>(provider => provider.GetRequiredService<JobHandler>());
        return services;
    }

    /// <summary>
    /// Registers the <see cref="IEdgeLink"/> for remote edges. Requires <see cref="AddWorkerLeases"/>. Options are
    /// bound to the section <c>Worker:Edges</c>, and the secret and certificate files are read when the link is first
    /// resolved.
    /// </summary>
    public static IServiceCollection AddHttpEdgeLink(this IServiceCollection services)
    {
        services.AddSettings<EdgeLinkOptions>();
        services.AddSingleton<EdgeConnector>();
        services.AddSingleton<HttpEdgeLink>();
        services.AddSingleton<IEdgeLink>(provider => provider.GetRequiredService<HttpEdgeLink>());
        services.AddSingleton<IStrikeReporter, HttpStrikeReporter>();
        return services;
    }

    /// <summary>
    /// Registers the check that this worker and the edges can connect. Call this after <see cref="AddKernelPool"/>.
    /// Requires <see cref="AddHttpEdgeLink"/>, <c>IRegionNotices</c> and <c>ProcessAcceptance</c>.
    /// </summary>
    public static IServiceCollection AddEdgeVerifier(this IServiceCollection services) =>
        services.AddHostedService<EdgeVerifier>();

    private static void ExtendShutdownTimeout(HostOptions host, IOptions<KernelPoolOptions> pool)
    {
        var needed = pool.Value.DrainTimeout + CleanupTimeout;
        if (host.ShutdownTimeout < needed) host.ShutdownTimeout = needed;
    }
}
