using Millrace.Imaging.Formats;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// Compares the speed of workers as observed by one edge, in milliseconds per source megapixel for each output format.
/// Times are offsets from an arbitrary origin. Performs no I/O. Not thread-safe.
/// </summary>
public sealed class WorkerSpeedTable
{
    /// <summary>The multiple of the fleet median above which a worker is considered slow.</summary>
    public const double SlowAbove = 2;

    private static readonly TimeSpan ComputedEvery = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The smoothing divisor of the fleet's recent time. With a larger value, it lags behind changes of the whole
    /// fleet. With a smaller one, a slow worker's own samples distort its ratio.
    /// </summary>
    private const int RecentDivisor = 12;

    private readonly Dictionary<Guid, WorkerSpeed> _workers = [];

    // The logarithm of the fleet's recent time per megapixel. Samples are relative to it, because workers receive
    // different numbers of them: after a slow period of the whole fleet, the one with the fewest would look slow.
    private readonly Dictionary<ImageFormat, double> _recent = [];
    private TimeSpan? _computedAt;

    /// <summary>Records that a worker's session has started.</summary>
    public void Join(Guid worker)
    {
        _workers.TryAdd(worker, new WorkerSpeed());
        _computedAt = null;
    }

    /// <summary>Records that a worker's session has ended.</summary>
    public void Leave(Guid worker)
    {
        _workers.Remove(worker);
        _computedAt = null;
    }

    /// <summary>Records the duration of a successful conversion.</summary>
    /// <param name="result">The output format.</param>
    /// <param name="converted">The time spent in kernels.</param>
    /// <param name="pixels">The number of source pixels across all frames that were used.</param>
    public void RecordConversion(Guid worker, ImageFormat result, TimeSpan converted, long pixels)
    {
        if (pixels <= 0 || converted <= TimeSpan.Zero || !_workers.TryGetValue(worker, out var pace)) return;
        var sample = Math.Log(converted.TotalMilliseconds / (pixels / 1_000_000.0));
        var recent = _recent.GetValueOrDefault(result, sample);
        pace.RecordSample(result, sample - recent);
        _recent[result] = recent + ((sample - recent) / RecentDivisor);
    }

    /// <summary>
    /// Returns the worker's time per megapixel as a multiple of the fleet median, or null if there are too few samples.
    /// </summary>
    public double? GetRatio(Guid worker, TimeSpan now)
    {
        Compute(now);
        return _workers.GetValueOrDefault(worker)?.Ratio;
    }

    /// <summary>
    /// Returns the relative slowness to report to a worker. A worker leases fewer tickets if the value exceeds
    /// <see cref="SlowAbove"/>. The value is capped at that threshold unless the worker is throttled, so that at
    /// most a third of the workers do so. When two workers share a machine, either one can be temporarily slower.
    /// </summary>
    public double? GetReportedRatio(Guid worker, TimeSpan now)
    {
        var ratio = GetRatio(worker, now);
        return ratio > SlowAbove && !IsThrottled(worker, now) ? SlowAbove : ratio;
    }

    /// <summary>Returns whether the worker is slow, and among the slowest third of the workers.</summary>
    public bool IsThrottled(Guid worker, TimeSpan now)
    {
        Compute(now);
        return _workers.GetValueOrDefault(worker)?.IsThrottled ?? false;
    }

    private void Compute(TimeSpan now)
    {
        if (_computedAt is { } at && now - at < ComputedEvery) return;
        _computedAt = now;
        var medians = _recent.Keys.ToDictionary(format => format, Median);
        foreach (var pace in _workers.Values) pace.Compute(medians);
        foreach (var (rank, pace) in _workers.Values.OrderByDescending(pace => pace.Ratio).Index())
            pace.IsThrottled = pace.Ratio > SlowAbove && rank < _workers.Count / 3;
    }

    // Uses the lower median, so that the faster worker is the baseline in a fleet of two.
    private double? Median(ImageFormat format)
    {
        var own = _workers.Values.Select(pace => pace.GetMean(format)).OfType<double>().Order().ToArray();
        return own.Length < 2 ? null : own[(own.Length - 1) / 2];
    }
}
