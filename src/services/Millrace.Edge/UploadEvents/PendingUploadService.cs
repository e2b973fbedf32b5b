using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Objects;
using Millrace.Edge.Jobs.Cleanup;

namespace Millrace.Edge.UploadEvents;

/// <summary>
/// Finishes pending uploads in the background. The edge that stored an upload starts at once. The edges of a region
/// divide among themselves the uploads that remain, for example after a crash. Thread-safe.
/// </summary>
internal sealed partial class PendingUploadService(
    IObjectStore store, UploadFinisher finisher, TimeProvider time, ILogger<PendingUploadService> log)
    : BackgroundService
{
    public const string LeasePrefix = "original-event-scanners/";

    // An upload beyond these limits waits for a later scan.
    private const int RunningMax = 2_048;
    private const int RunningPerTenantMax = 256;

    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeaseLifetime = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    private readonly SweepLease _lease = new(store, SweepLease.CreateId(), LeasePrefix, LeaseLifetime, time);
    private readonly Lock _lock = new();
    private readonly Dictionary<ObjectKey, Task> _running = [];
    private readonly Dictionary<string, int> _countByTenant = [];
    private CancellationToken _stopping;

    /// <summary>Starts to finish an upload, unless this edge is already doing so.</summary>
    public void Start(ObjectKey key)
    {
        var tenant = key.ToString().Split('/')[1];
        lock (_lock)
        {
            if (_stopping.IsCancellationRequested || _running.ContainsKey(key)) return;
            var count = _countByTenant.GetValueOrDefault(tenant);
            if (_running.Count >= RunningMax || count >= RunningPerTenantMax) return;
            _countByTenant[tenant] = count + 1;

            // The work must not inherit the trace and the log scopes of the request.
            using (ExecutionContext.SuppressFlow()) _running[key] = Task.Run(() => RunAsync(key, tenant));
        }
    }

    /// <summary>Starts this edge's share of the uploads that have been pending for a scan interval.</summary>
    /// <exception cref="IOException">The object store failed.</exception>
    public async Task ScanAsync(CancellationToken cancellationToken)
    {
        await foreach (var head in store.ListAsync(PendingUploads.Prefix, after: null, cancellationToken))
        {
            if ((time.GetUtcNow() - head.ModifiedAt).Duration() < ScanInterval) continue;
            var share = await _lease.RenewAsync(cancellationToken);
            if (share.Owns(head.Key.ToString())) Start(head.Key);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        lock (_lock) _stopping = stoppingToken;
        while (!stoppingToken.IsCancellationRequested) await GuardAsync(DelayAndScanAsync, stoppingToken);
        Task[] running;
        lock (_lock) running = [.. _running.Values];
        await Task.WhenAll(running);
        await _lease.ReleaseAsync();
    }

    private async Task DelayAndScanAsync(CancellationToken stopping)
    {
        await Task.Delay(ScanInterval, time, stopping);
        await ScanAsync(stopping);
    }

    private async Task RunAsync(ObjectKey key, string tenant)
    {
        await GuardAsync(stopping => finisher.FinishAsync(key, WaitMax, stopping), _stopping);
        lock (_lock)
        {
            _running.Remove(key);
            if (--_countByTenant[tenant] == 0) _countByTenant.Remove(tenant);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background work: the next scan retries.")]
    private async Task GuardAsync(Func<CancellationToken, Task> work, CancellationToken stopping)
    {
        try
        {
            await work(stopping);
        }
        catch (Exception exception)
        {
            if (!stopping.IsCancellationRequested) LogFailed(exception);
        }
    }

    [LoggerMessage(3230, LogLevel.Warning,
        "Could not prepare the sizes of an upload or publish its event. The edges will try again.")]
    private partial void LogFailed(Exception exception);
}
