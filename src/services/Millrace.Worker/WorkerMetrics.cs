using System.Diagnostics.Metrics;
using Millrace.Core.Poison;
using Millrace.Core.Telemetry;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Worker.Kernels;

namespace Millrace.Worker;

/// <summary>Kernel metrics of the <c>Millrace.Worker</c> meter.</summary>
public sealed class WorkerMetrics
{
    private readonly Meter _meter;
    private readonly Histogram<double> _queueWait;
    private readonly Histogram<double> _conversion;
    private readonly Histogram<double> _start;
    private readonly Counter<long> _routes;
    private readonly Counter<long> _deaths;
    private readonly Counter<long> _strikes;
    private readonly Counter<long> _acquittals;

    public WorkerMetrics(IMeterFactory factory)
    {
        _meter = factory.Create("Millrace.Worker");
        _queueWait = _meter.CreateHistogram<double>(
            "millrace.worker.queue.wait", "s", "Time an image waited for a free kernel.");
        _conversion = _meter.CreateHistogram<double>(
            "millrace.worker.conversion.duration", "s",
            "Time spent converting images, by source format, output format and outcome.");
        _routes = _meter.CreateCounter<long>(
            "millrace.worker.routes", "{image}",
            "Number of converted images, by route and by reason for using libvips.")
            .InitializeToZero(("route", "reason"), [(default(Route).Name, RouteReason.None.Name())]);
        _start = _meter.CreateHistogram<double>(
            "millrace.worker.kernel.start", "s", "Time taken to start and warm up a kernel.");
        _deaths = _meter.CreateCounter<long>(
            "millrace.worker.kernel.deaths", "{kernel}", "Number of kernels that exited, by cause.")
            .InitializeToZero("cause", Enum.GetValues<KernelTerminationCause>().Select(ToTagValue));
        _strikes = _meter.CreateCounter<long>(
            "millrace.worker.strikes", "{strike}", "Number of crashes attributed to source images, by cause.")
            .InitializeToZero("cause", Enum.GetValues<CrashCause>().Select(ToTagValue).Distinct());
        _acquittals = _meter.CreateCounter<long>(
            "millrace.worker.acquittals", "{acquittal}",
            "Number of times an image suspected of crashing a worker was later converted successfully in a "
            + "quarantine kernel.")
            .InitializeToZero();
    }

    /// <summary>Registers the gauges for waiting images, running kernels and kernel memory.</summary>
    internal void Observe(Func<int> waiting, Func<(int Count, long Bytes)> kernels)
    {
        _meter.CreateObservableGauge("millrace.worker.queue.depth", waiting, "{image}", "Images waiting for a kernel.");
        _meter.CreateObservableGauge(
            "millrace.worker.kernels", () => kernels().Count, "{kernel}", "Number of running kernels.");
        _meter.CreateObservableGauge(
            "millrace.worker.kernel.memory", () => kernels().Bytes, "By", "Resident memory of all kernels.");
    }

    /// <summary>Registers the gauges for lease credit, relative slowness and quarantine kernels in use.</summary>
    internal void Observe(Func<int> credit, Func<double> pace, Func<int> quarantined)
    {
        _meter.CreateObservableGauge(
            "millrace.worker.lease.credit", credit, "{lease}",
            "Maximum number of conversions that the worker may take from the queue at a time.");
        _meter.CreateObservableGauge(
            "millrace.worker.pace", pace, "1",
            "This worker's conversion time per megapixel, divided by the median of all workers.");
        _meter.CreateObservableGauge(
            "millrace.worker.quarantine.kernels", quarantined, "{kernel}",
            "Number of quarantine kernels that are converting images suspected of causing crashes.");
    }

    internal void RecordStrike(CrashCause cause) =>
        _strikes.Add(1, new KeyValuePair<string, object?>("cause", ToTagValue(cause)));

    internal void RecordAcquittal() => _acquittals.Add(1);

    internal void RecordQueueWait(TimeSpan time) => _queueWait.Record(time.TotalSeconds);

    internal void RecordKernelStart(TimeSpan time) => _start.Record(time.TotalSeconds);

    internal void RecordTermination(KernelTerminationCause cause) =>
        _deaths.Add(1, new KeyValuePair<string, object?>("cause", ToTagValue(cause)));

    internal void RecordConversion(ConversionOutcome outcome)
    {
        _conversion.Record(
            outcome.Timing.Converted.TotalSeconds,
            new("source", outcome.Image?.Source.Format.Name() ?? "none"),
            new("result", outcome.Image?.Format.Name() ?? "none"),
            new("outcome", outcome.Failure?.ToString() ?? "Converted"));
        if (outcome.Image?.Route is { } route)
            _routes.Add(1, new("route", route.Name), new("reason", route.Reason.Name()));
    }

    private static string ToTagValue(KernelTerminationCause cause) => cause switch
    {
        KernelTerminationCause.Signal => "signal",
        KernelTerminationCause.Exit => "exit",
        KernelTerminationCause.Deadline => "deadline",
        KernelTerminationCause.Stalled => "stalled",
        KernelTerminationCause.Memory => "memory",
        KernelTerminationCause.Protocol => "protocol",
        KernelTerminationCause.Starved => "starved",
        KernelTerminationCause.MemoryPressure => "memory_pressure",
        _ => "retired",
    };

    private static string ToTagValue(CrashCause cause) => cause switch
    {
        CrashCause.Signal => "signal",
        CrashCause.Deadline => "deadline",
        CrashCause.Memory => "memory",
        CrashCause.Protocol => "protocol",
        CrashCause.Stall => "stall",
        _ => "worker",
    };
}
