using Millrace.Imaging.Formats;

namespace Millrace.Edge.Dispatch.State;

/// <summary>The speed of one worker in a <see cref="WorkerSpeedTable"/>.</summary>
internal sealed class WorkerSpeed
{
    /// <summary>
    /// The number of samples required before a format's mean is used. The time per megapixel varies tenfold between
    /// photographs, and a worker's first conversions are slow.
    /// </summary>
    private const int MinSamples = 40;

    /// <summary>The smoothing divisor of the moving average. Each new sample has a weight of 1/N.</summary>
    private const int SmoothingDivisor = 64;

    /// <summary>
    /// The divisor while the worker is throttled. It then yields few samples, and would otherwise stay throttled long
    /// after it has recovered.
    /// </summary>
    private const int ThrottledDivisor = 8;

    // The means are logarithmic, so an image that takes ten times as long has no more influence than one that takes a
    // tenth of the time.
    private readonly Dictionary<ImageFormat, (double Mean, int Count)> _formats = [];

    public bool IsThrottled { get; set; }

    public double? Ratio { get; private set; }

    /// <summary>Records the logarithm of a conversion's time relative to the fleet's recent times.</summary>
    public void RecordSample(ImageFormat format, double logRatio)
    {
        var (mean, count) = _formats.GetValueOrDefault(format);
        var over = Math.Min(count + 1, IsThrottled ? ThrottledDivisor : SmoothingDivisor);
        _formats[format] = (mean + ((logRatio - mean) / over), count + 1);
    }

    /// <summary>Returns the worker's geometric mean for a format, or null if there are too few samples.</summary>
    public double? GetMean(ImageFormat format) =>
        _formats.TryGetValue(format, out var known) && known.Count >= MinSamples ? Math.Exp(known.Mean) : null;

    public void Compute(Dictionary<ImageFormat, double?> medians)
    {
        var logs = medians.Where(median => median.Value > 0 && GetMean(median.Key) > 0)
            .Select(median => Math.Log(GetMean(median.Key)!.Value / median.Value!.Value)).ToArray();
        Ratio = logs.Length == 0 ? null : Math.Exp(logs.Average());
    }
}
