using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;

namespace Millrace.Ledger;

/// <summary>Operational metrics of the <c>Millrace.Ledger</c> meter.</summary>
public sealed class LedgerMetrics
{
    private readonly Histogram<double> _duration;
    private readonly Counter<long> _rows;
    private readonly Counter<long> _retries;

    public LedgerMetrics(IMeterFactory factory)
    {
        var meter = factory.Create("Millrace.Ledger");
        _duration = meter.CreateHistogram<double>(
            "millrace.ledger.duration", "s", "Duration of ledger writes including retries, by operation and outcome.");
        _rows = meter.CreateCounter<long>("millrace.ledger.rows", "{row}", "Rows stored, by operation.")
            .InitializeToZero("operation", "batch", "epoch");
        _retries = meter.CreateCounter<long>("millrace.ledger.retries", "{try}", "Number of retried ledger requests.")
            .InitializeToZero();
    }

    /// <summary>Records a finished write.</summary>
    /// <param name="operation">Either <c>batch</c> or <c>epoch</c>.</param>
    /// <param name="outcome">One of <c>done</c>, <c>failed</c> or <c>abandoned</c>.</param>
    /// <param name="rows">Number of rows in the write. Counted only if the write succeeded.</param>
    internal void RecordWrite(string operation, string outcome, int rows, TimeSpan elapsed)
    {
        var tag = new KeyValuePair<string, object?>("operation", operation);
        _duration.Record(elapsed.TotalSeconds, tag, new KeyValuePair<string, object?>("outcome", outcome));
        if (outcome == "done") _rows.Add(rows, tag);
    }

    internal void RecordRetry() => _retries.Add(1);
}
