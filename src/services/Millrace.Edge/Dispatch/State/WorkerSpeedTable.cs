using Millrace.Imaging.Formats;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// Compares the speed of workers as observed by one edge, in milliseconds per source megapixel for each output format.
/// Workers that are slow or fail repeatedly are skipped temporarily, but never more than a third of the connected
/// workers. Times are offsets from an arbitrary origin. Performs no I/O. Not thread-safe.
/// </summary>
public sealed class WorkerSpeedTable
{
    /// <summary>The multiple of the fleet median above which a worker is considered slow.</summary>
    public const double SlowAbove = 2;

    /// <summary>The failure count at which a worker is treated as slow. The count decays over time.</summary>
    public const double FailuresMax = 2;

    /// <summary>The half-life of a failure in the failure count.</summary>
    public static readonly TimeSpan FailureHalfLife = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The interval at which a skipped worker is given one conversion to check whether it has recovered.
    /// </summary>
    public static readonly TimeSpan RecheckEvery = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ComputedEvery = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of disconnected workers whose failure history is retained.</summary>
    private const int DisconnectedMax = 1000;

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
        if (_workers.TryGetValue(worker, out var known)) known.IsConnected = true;
        else _workers.Add(worker, new WorkerSpeed());
        _computedAt = null;
    }

    /// <summary>
    /// Records that a worker's session has ended. The failure history is retained in case the worker reconnects.
    /// </summary>
    public void Leave(Guid worker)
    {
        if (_workers.TryGetValue(worker, out var known)) known.IsConnected = false;
        if (_workers.Count(pair => !pair.Value.IsConnected) > DisconnectedMax)
            _workers.Remove(_workers.First(pair => !pair.Value.IsConnected).Key);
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

    /// <summary>Records that a worker was lost or delivered an invalid result.</summary>
    public void RecordFailure(Guid worker, TimeSpan now)
    {
        if (_workers.TryGetValue(worker, out var pace)) pace.RecordFailure(now);
        _computedAt = null;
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
    /// <see cref="SlowAbove"/>. The value is capped at that threshold unless the worker is being skipped, so that at
    /// most a third of the workers do so. When two workers share a machine, either one can be temporarily slower.
    /// </summary>
    public double? GetReportedRatio(Guid worker, TimeSpan now)
    {
        var ratio = GetRatio(worker, now);
        return ratio > SlowAbove && !IsSkipped(worker, now) ? SlowAbove : ratio;
    }

    /// <summary>Returns whether the worker is skipped in favor of other workers.</summary>
    public bool IsSkipped(Guid worker, TimeSpan now)
    {
        Compute(now);
        return _workers.GetValueOrDefault(worker)?.IsSkipped ?? false;
    }

    /// <summary>
    /// Returns whether to serve a worker's fetch now. A skipped worker is served once per <see cref="RecheckEvery"/>.
    /// </summary>
    public bool TryAdmit(Guid worker, TimeSpan now)
    {
        if (!IsSkipped(worker, now)) return true;
        var pace = _workers[worker];
        if (now - pace.AdmittedAt < RecheckEvery) return false;
        pace.AdmittedAt = now;
        return true;
    }

    private void Compute(TimeSpan now)
    {
        if (_computedAt is { } at && now - at < ComputedEvery) return;
        _computedAt = now;
        var living = _workers.Values.Where(pace => pace.IsConnected).ToArray();
        var medians = Enum.GetValues<ImageFormat>().ToDictionary(format => format, format => Median(living, format));
        foreach (var pace in living) pace.Compute(medians, now);
        var worst = living.Where(pace => pace.IsSlow || pace.Failures >= FailuresMax)
            .OrderByDescending(pace => (pace.Ratio ?? 1) + pace.Failures).Take(living.Length / 3).ToHashSet();
        foreach (var pace in living) pace.IsSkipped = worst.Contains(pace);
    }

    // Uses the lower median, so that the faster worker is the baseline in a fleet of two.
    private static double? Median(WorkerSpeed[] living, ImageFormat format)
    {
        var own = living.Select(pace => pace.GetMean(format)).OfType<double>().Order().ToArray();
        return own.Length < 2 ? null : own[(own.Length - 1) / 2];
    }
}
