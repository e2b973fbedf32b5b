using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Worker.Kernels;

namespace Millrace.Worker;

/// <summary>Kernel metrics of the <c>Millrace.Worker</c> meter.</summary>
public sealed class WorkerMetrics
{
    private readonly Meter _meter;
    private readonly Histogram<double> _queueWait;
    private readonly Histogram<double> _conversion;
    private readonly Histogram<double> _start;
    private readonly Counter<long> _deaths;

    public WorkerMetrics(IMeterFactory factory)
    {
        _meter = factory.Create("Millrace.Worker");
        _queueWait = _meter.CreateHistogram<double>(
            "millrace.worker.queue.wait", "s", "Time an image waited for a free decoder process (kernel).");
        _conversion = _meter.CreateHistogram<double>(
            "millrace.worker.conversion.duration", "s",
            "Time spent converting images, by source format, output format and outcome.");
        _start = _meter.CreateHistogram<double>(
            "millrace.worker.kernel.start", "s", "Time taken to start and warm up a decoder process (kernel).");
        _deaths = _meter.CreateCounter<long>(
            "millrace.worker.kernel.deaths", "{kernel}", "Number of decoder processes (kernels) that exited, by cause.")
            .InitializeToZero("cause", Enum.GetValues<KernelTerminationCause>().Select(ToTagValue));
    }

    /// <summary>Registers the gauges for waiting images, running kernels and kernel memory.</summary>
    internal void Observe(Func<int> waiting, Func<(int Count, long Bytes)> kernels)
    {
        _meter.CreateObservableGauge("millrace.worker.queue.depth", waiting, "{image}", "Images waiting for a kernel.");
        _meter.CreateObservableGauge(
            "millrace.worker.kernels", () => kernels().Count, "{kernel}", "Number of running decoder processes.");
        _meter.CreateObservableGauge(
            "millrace.worker.kernel.memory", () => kernels().Bytes, "By", "Resident memory of all decoder processes.");
    }

    internal void RecordQueueWait(TimeSpan time) => _queueWait.Record(time.TotalSeconds);

    internal void RecordKernelStart(TimeSpan time) => _start.Record(time.TotalSeconds);

    internal void RecordTermination(KernelTerminationCause cause) =>
        _deaths.Add(1, new KeyValuePair<string, object?>("cause", ToTagValue(cause)));

    internal void RecordConversion(ConversionOutcome outcome) => _conversion.Record(
        outcome.Timing.Converted.TotalSeconds,
        new KeyValuePair<string, object?>("source", outcome.Image?.Source.Format.Name() ?? "none"),
        new KeyValuePair<string, object?>("result", outcome.Image?.Format.Name() ?? "none"),
        new KeyValuePair<string, object?>("outcome", outcome.Failure?.ToString() ?? "Converted"));

    private static string ToTagValue(KernelTerminationCause cause) => cause switch
    {
        KernelTerminationCause.Signal => "signal",
        KernelTerminationCause.Exit => "exit",
        KernelTerminationCause.Deadline => "deadline",
        KernelTerminationCause.Memory => "memory",
        KernelTerminationCause.Protocol => "protocol",
        KernelTerminationCause.Starved => "starved",
        KernelTerminationCause.MemoryPressure => "memory_pressure",
        _ => "retired",
    };
}
