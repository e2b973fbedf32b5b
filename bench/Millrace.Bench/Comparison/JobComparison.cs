using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>Millrace's results for a workload, relative to the rival's. Inapplicable figures are null.</summary>
/// <param name="Score">Millrace's mean score.</param>
/// <param name="Blockiness">Millrace's blockiness and the rival's.</param>
internal sealed record QualityComparison(
    double Score, double? BytesAtScore = null, double? BytesAtPsnr = null, (double, double)? Blockiness = null);

/// <summary>Compares the servers on one workload: first their results, and then their speed.</summary>
/// <param name="rival">sharp or imgproxy, or null if it cannot do the conversion.</param>
/// <param name="baseline">Another build of Millrace, or null.</param>
internal sealed class JobComparison(
    CompareJob job, CompareSetup setup, RunningServer millrace, Contender? rival, RunningServer? baseline)
{
    public static readonly string[] BaselineColumns = ["CPU time vs. baseline", "Bytes vs. baseline at equal score"];

    private const int RoundsMin = 3;

    private readonly Contender? _baseline = baseline is null ? null : new(baseline, job, setup.Load);

    public CompareJob Job => job;

    public Contender Ours { get; } = new(millrace, job, setup.Load);

    public Contender? Rival => rival;

    public List<Contender> Contenders => [.. new[] { Ours, rival, _baseline }.OfType<Contender>()];

    /// <summary>The median ratio of the request rates, or null without a rival.</summary>
    public double? Speedup => rival is null ? null : Statistics.Ratio(Ours.PerSecond, rival.PerSecond);

    /// <summary>The values of <see cref="BaselineColumns"/>, or none without a baseline.</summary>
    public object[] BaselineCells { get; private set; } = [];

    /// <summary>Compares the results, and records the timed rounds in the contenders.</summary>
    public async Task<QualityComparison> RunAsync(CancellationToken cancellationToken)
    {
        var meter = new QualityMeter(job);
        var ours = await meter.MeasureDefaultsAsync(Ours, cancellationToken);
        var quality = await CompareWithRivalAsync(meter, ours, cancellationToken);
        var before = _baseline is null ? null : await meter.MeasureCurvesAsync(_baseline, cancellationToken);
        await RunRoundsAsync(cancellationToken);
        if (before is not null)
        {
            BaselineCells =
                [Statistics.Ratio(Ours.Cpu, _baseline!.Cpu), CompareSizes(ours, before, point => point.Score)];
        }
        return quality;
    }

    private static double CompareSizes(QualityPoint[] ours, QualityCurve[] theirs, Func<QualityPoint, double> equal) =>
        1 / Statistics.GeometricMean(ours.Zip(theirs, (point, curve) => curve.GetSizeRatio(equal, point)));

    // Also gives the rival, for each image, the quality at which it reaches Millrace's score.
    private async Task<QualityComparison> CompareWithRivalAsync(
        QualityMeter meter, QualityPoint[] ours, CancellationToken cancellationToken)
    {
        var score = ours.Average(point => point.Score);
        if (rival is null) return new(score);
        if (job.IsLossless)
        {
            var results = await meter.MeasureDefaultsAsync(rival, cancellationToken);
            return new(score, Statistics.GeometricMean(ours.Zip(results, (our, their) => our.Bytes / their.Bytes)));
        }
        var theirs = await meter.MeasureCurvesAsync(rival, cancellationToken);
        for (var photo = 0; photo < theirs.Length; photo++)
        {
            var quality = theirs[photo].Get(point => point.Quality, point => point.Score, ours[photo]);
            rival.SetQuality(photo, quality);
        }
        var blocks =
            ours.Zip(theirs, (our, curve) => curve.Get(point => point.Blockiness, point => point.LogBytes, our));
        return new(
            score, CompareSizes(ours, theirs, point => point.Score), CompareSizes(ours, theirs, point => point.Psnr),
            (ours.Average(point => point.Blockiness), blocks.Average()));
    }

    // Many short rounds spread changes in the machine's speed evenly over the servers. A round must fill every
    // connection, so slow conversions get fewer and longer rounds.
    private async Task RunRoundsAsync(CancellationToken cancellationToken)
    {
        var contenders = Contenders;
        var least = ((job.Concurrency * job.RequestsPerClientMin) + job.Photos.Count - 1) / job.Photos.Count;
        foreach (var contender in contenders) await contender.RunAsync(least, cancellationToken);
        var rates = contenders.ConvertAll(one => one.PerSecond[0] / job.Photos.Count);
        var passes = rates.ConvertAll(rate => Math.Max(least, (int)(rate * setup.Seconds)));
        var affordable = (int)(setup.Rounds * setup.Seconds / rates.Average(rate => least / rate));
        contenders.ForEach(one => one.Reset());
        for (var round = 0; round < Math.Min(setup.Rounds, Math.Max(RoundsMin, affordable)); round++)
        {
            foreach (var (one, count) in contenders.Zip(passes)) await one.RunAsync(count, cancellationToken);
        }
    }
}
