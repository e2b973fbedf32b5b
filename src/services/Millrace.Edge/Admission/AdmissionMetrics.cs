using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Edge.Admission.State;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Admission;

/// <summary>Admission metrics. Tag values come from a fixed set and never include a tenant.</summary>
internal sealed class AdmissionMetrics
{
    private static readonly ProblemKind[] RejectionKinds =
    [
        ProblemKinds.RateLimited, ProblemKinds.InFlightLimited, ProblemKinds.JobsOpenLimited,
        ProblemKinds.LaneNotAllowed, ProblemKinds.RequestsFull, ProblemKinds.BytesFull, ProblemKinds.WaitTooLong,
        ProblemKinds.Shed,
    ];

    private readonly Meter _meter;
    private readonly Counter<long> _decisions;

    public AdmissionMetrics(IMeterFactory meters)
    {
        _meter = meters.Create("Millrace.Edge");
        _decisions = _meter.CreateCounter<long>(
            "millrace.admission.decisions", "{decision}",
            "Admission decisions by verdict: admitted, or rejected because of a tenant limit or edge overload.")
            .InitializeToZero("verdict", RejectionKinds.Select(kind => kind.Code).Prepend("admitted"));
    }

    /// <summary>Registers the gauges.</summary>
    /// <param name="tenants">Returns the number of tracked tenants.</param>
    /// <param name="edges">Returns the number of edges that share tenant limits.</param>
    /// <param name="limits">Returns the edge's current limits.</param>
    /// <param name="state">Returns the edge's current load.</param>
    public void RegisterGauges(
        Func<int> tenants, Func<int> edges, Func<AdmissionLimits> limits, Func<AdmissionState> state)
    {
        _meter.CreateObservableUpDownCounter("millrace.edge.in_flight", () => state().InFlight, "{request}",
            "Requests that have been accepted and are still in progress.");
        _meter.CreateObservableUpDownCounter("millrace.edge.bytes_held", () => state().BytesHeld, "By",
            "Request body bytes buffered or reserved by requests in flight.");
        _meter.CreateObservableGauge("millrace.admission.requests_max", () => limits().RequestsMax, "{request}",
            "Current limit on concurrent requests, which follows the workers' capacity unless it is configured.");
        _meter.CreateObservableGauge("millrace.admission.buffer_max", () => limits().BytesMax, "By",
            "Current limit on the total size of buffered request bodies.");
        _meter.CreateObservableUpDownCounter("millrace.admission.tenants", tenants, "{tenant}",
            "Number of tenants whose current or recent requests still count toward their limits.");
        _meter.CreateObservableGauge("millrace.admission.edges", edges, "{edge}",
            "Number of edge servers that share each tenant's limits.");
    }

    /// <summary>Counts an admitted request.</summary>
    public void Admitted() => Count("admitted");

    /// <summary>Counts an admitted request that was later dropped to free capacity for another tenant.</summary>
    public void Shed() => Count(ProblemKinds.Shed.Code);

    /// <summary>Counts a rejected request.</summary>
    /// <param name="problem">The error, whose kind must come from a fixed set because it becomes a tag value.</param>
    public void Rejected(Problem problem) => Count(problem.Kind.Code);

    private void Count(string verdict) =>
        _decisions.Add(1, new KeyValuePair<string, object?>("verdict", verdict));
}
