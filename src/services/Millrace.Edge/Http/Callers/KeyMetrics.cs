using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;

namespace Millrace.Edge.Http.Callers;

/// <summary>API key authentication metrics. Tag values come from a fixed set.</summary>
internal sealed class KeyMetrics(IMeterFactory meters)
{
    private readonly Counter<long> _checks = meters.Create("Millrace.Edge").CreateCounter<long>(
        "millrace.identity.checks", "{request}", "API key checks, by outcome.")
        .InitializeToZero(
            "outcome", "live", "missing", "malformed", "unknown", "void", "suspended", "slowed", "unavailable");

    /// <summary>Counts an API key check.</summary>
    /// <param name="outcome">One of live, missing, malformed, unknown, void, suspended, slowed or unavailable.</param>
    public void Checked(string outcome) => _checks.Add(1, new KeyValuePair<string, object?>("outcome", outcome));
}
