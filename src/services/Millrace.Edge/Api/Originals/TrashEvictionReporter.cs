using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Millrace.Core.Telemetry;
using Millrace.Edge.Http.Telemetry;
using Millrace.Originals;

namespace Millrace.Edge.Api.Originals;

/// <summary>Logs and counts the entries that leave a trash before their time.</summary>
internal sealed partial class TrashEvictionReporter(IMeterFactory meters, ILogger<TrashEvictionReporter> log)
{
    private readonly Counter<long> _evicted = meters.Create(EdgeMetrics.MeterName).CreateCounter<long>(
        "millrace.edge.trash.evicted", "{entry}",
        "Deleted or replaced originals that a trash evicted before the end of its period, because of its size limit "
        + "or a low disk.").InitializeToZero("reason", "limit", "disk");

    public void Report(TrashEviction eviction)
    {
        var isDisk = eviction.Reason == EvictionReason.Disk;
        _evicted.Add(eviction.Count, new KeyValuePair<string, object?>("reason", isDisk ? "disk" : "limit"));
        if (isDisk) LogDiskLow(eviction.Tenant, eviction.Count, eviction.Bytes);
        else LogLimitExceeded(eviction.Tenant, eviction.Count, eviction.Bytes);
    }

    [LoggerMessage(3192, LogLevel.Warning,
        "The trash of tenant {Tenant} exceeded its size limit and evicted {Count} entries ({Bytes} bytes), which can "
        + "no longer be restored. To allow a larger trash, set Edge:Originals:ReplacedBytesMax.")]
    private partial void LogLimitExceeded(string tenant, int count, long bytes);

    [LoggerMessage(3193, LogLevel.Warning,
        "The disk is almost full, so the trash of tenant {Tenant} evicted {Count} entries ({Bytes} bytes), which can "
        + "no longer be restored. Free up disk space.")]
    private partial void LogDiskLow(string tenant, int count, long bytes);
}
