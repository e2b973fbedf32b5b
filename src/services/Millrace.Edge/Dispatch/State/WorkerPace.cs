using Millrace.Imaging.Formats;

namespace Millrace.Edge.Dispatch.State;

/// <summary>The speed and failure statistics of one worker in a <see cref="PaceTable"/>.</summary>
internal sealed class WorkerPace
{
    /// <summary>
    /// The number of samples required before a format's mean is used. The time per megapixel varies tenfold between
    /// photographs, and a worker's first conversions are slow.
    /// </summary>
    private const int Enough = 40;

    /// <summary>The smoothing divisor of the moving average. Each new sample has a weight of 1/N.</summary>
    private const int MeanOver = 64;

    // The means are logarithmic, so an image that takes ten times as long has no more influence than one that takes a
    // tenth of the time.
    private readonly Dictionary<ImageFormat, (double Mean, int Count)> _formats = [];
    private double _failures;
    private TimeSpan _failedAt;

    public bool Lives { get; set; } = true;

    public bool IsPassedOver { get; set; }

    public TimeSpan AdmittedAt { get; set; }

    /// <summary>The decayed failure count as of the last computation.</summary>
    public double Failures { get; private set; }

    public double? Ratio { get; private set; }

    public bool IsSlow => Ratio > PaceTable.SlowAbove;

    public void Learn(ImageFormat format, double msPerMegapixel)
    {
        var (mean, count) = _formats.GetValueOrDefault(format);
        var over = Math.Min(count + 1, MeanOver);
        _formats[format] = (mean + ((Math.Log(msPerMegapixel) - mean) / over), count + 1);
    }

    public void Fail(TimeSpan now)
    {
        _failures = Faded(now) + 1;
        _failedAt = now;
    }

    /// <summary>Returns the worker's geometric mean for a format, or null if there are too few samples.</summary>
    public double? Own(ImageFormat format) =>
        _formats.TryGetValue(format, out var known) && known.Count >= Enough ? Math.Exp(known.Mean) : null;

    public void Compute(Dictionary<ImageFormat, double?> medians, TimeSpan now)
    {
        Failures = Faded(now);
        var logs = medians.Where(median => median.Value > 0 && Own(median.Key) > 0)
            .Select(median => Math.Log(Own(median.Key)!.Value / median.Value!.Value)).ToArray();
        Ratio = logs.Length == 0 ? null : Math.Exp(logs.Average());
    }

    private double Faded(TimeSpan now) => _failures * Math.Pow(0.5, (now - _failedAt) / PaceTable.FailureHalfLife);
}
