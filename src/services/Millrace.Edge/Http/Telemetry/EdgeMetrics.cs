using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>
/// The edge's metrics, in the <c>Millrace.Edge</c> meter. Tag values come from fixed sets (outcomes, status classes,
/// error codes and image formats) and never include a tenant or URL.
/// </summary>
internal sealed class EdgeMetrics
{
    /// <summary>The name of the meter and the activity source.</summary>
    public const string MeterName = "Millrace.Edge";

    private static readonly (string StatusClass, string Outcome)[] TagCombinations =
    [
        ("2xx", "converted"), ("3xx", "unchanged"), ("4xx", "refused"), ("5xx", "refused"), ("5xx", "failed"),
        ("none", "hung_up"), ("2xx", "kept"), ("2xx", "passed_on"),
    ];

    private readonly Counter<long> _requests;
    private readonly Counter<long> _refusals;
    private readonly Counter<long> _bytesIn;
    private readonly Counter<long> _bytesOut;
    private readonly Histogram<double> _queueWait;
    private readonly Histogram<double> _conversion;

    public EdgeMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(MeterName);
        _requests = meter.CreateCounter<long>(
            "millrace.edge.requests", "{request}", "Conversion requests, by status class and outcome.")
            .InitializeToZero(("status_class", "outcome"), TagCombinations);
        _refusals = meter.CreateCounter<long>(
            "millrace.edge.refusals", "{request}", "Conversion requests that ended with an error, by error code.")
            .InitializeToZero("reason", ProblemKinds.All.Select(kind => kind.Code));
        _bytesIn = meter.CreateCounter<long>("millrace.edge.body.in", "By", "Image and watermark bytes received.")
            .InitializeToZero();
        _bytesOut = meter.CreateCounter<long>("millrace.edge.body.out", "By", "Result bytes sent.").InitializeToZero();
        _queueWait = CreateDurationHistogram(
            meter, "millrace.edge.queue.wait", "Time spent waiting for a free kernel.");
        _conversion = CreateDurationHistogram(
            meter, "millrace.edge.conversion.duration", "Time spent converting images, by source and output format.");
    }

    /// <summary>Records a request that returned a converted image.</summary>
    public void Converted(ImageFormat source, ImageFormat result, TimeSpan queued, TimeSpan converted, int bytes)
    {
        Count("2xx", "converted");
        _bytesOut.Add(bytes);
        _queueWait.Record(queued.TotalSeconds);
        _conversion.Record(converted.TotalSeconds, new("source", source.Name()), new("result", result.Name()));
    }

    /// <summary>Records a request that returned 304 Not Modified.</summary>
    public void Unchanged() => Count("3xx", "unchanged");

    /// <summary>Records a request that was served from the cache.</summary>
    public void CacheHit(int bytes)
    {
        Count("2xx", "kept");
        _bytesOut.Add(bytes);
    }

    /// <summary>Records a request that returned the source image unchanged.</summary>
    public void PassedThrough(int bytes)
    {
        Count("2xx", "passed_on");
        _bytesOut.Add(bytes);
    }

    /// <summary>Records a request that ended with an error.</summary>
    public void Rejected(int status, string code)
    {
        Count(status < 500 ? "4xx" : "5xx", status == 500 ? "failed" : "refused");
        _refusals.Add(1, new KeyValuePair<string, object?>("reason", code));
    }

    /// <summary>Records a request whose client disconnected before the response.</summary>
    public void ClientDisconnected() => Count("none", "hung_up");

    /// <summary>Records the size of a request body that was read.</summary>
    public void Read(long bytes) => _bytesIn.Add(bytes);

    private void Count(string statusClass, string outcome) =>
        _requests.Add(1, new("status_class", statusClass), new("outcome", outcome));

    private static Histogram<double> CreateDurationHistogram(Meter meter, string name, string description) =>
        meter.CreateHistogram(name, "s", description, null, new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30],
        });
}
