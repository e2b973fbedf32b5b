using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Jobs;

/// <summary>The edge's metrics for durable jobs, in the <c>Millrace.Edge</c> meter.</summary>
internal sealed class JobMetrics(IMeterFactory meters)
{
    private readonly Counter<long> _swept = meters.Create(EdgeMetrics.MeterName).CreateCounter<long>(
        "millrace.edge.jobs.swept", "{job}",
        "Number of jobs that the periodic cleanup abandoned, marked as expired or deleted, by action.")
        .InitializeToZero("did", "given-up", "expired", "forgotten");

    /// <summary>Counts a job that a sweep has changed.</summary>
    /// <param name="did">The action: <c>given-up</c>, <c>expired</c> or <c>forgotten</c>.</param>
    public void Swept(string did) => _swept.Add(1, new KeyValuePair<string, object?>("did", did));
}
