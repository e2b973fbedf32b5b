using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>The servers that are compared.</summary>
/// <param name="Baseline">Another build of Millrace, or null.</param>
internal sealed record Servers(RunningServer Millrace, RunningServer Sharp, RunningServer? Baseline);

/// <summary>Compares the servers on one workload: first their results, and then their speed.</summary>
internal sealed class JobComparison(CompareJob job, Servers servers, LoadGenerator load)
{
    public static readonly string[] Columns =
    [
        "Conversion", "Width", "Requests/s", "Speed vs. sharp's default", "Speed vs. same effort and score",
        "Bytes vs. sharp's default at equal score", "Score", "sharp's score",
    ];

    public static readonly string[] BaselineColumns =
        ["CPU time vs. baseline", "Bytes vs. baseline at equal score", "Worst score difference at equal bytes"];

    private const string Absent = "-";
    private const int Concurrency = 8;

    private readonly QualityMeter _meter = new(job);
    private readonly Contender _ours = new(servers.Millrace, job, load);
    private readonly Contender _sharp = new(servers.Sharp, job, load);
    private readonly Contender _matched = new(
        servers.Sharp, job, load, job.SharpEffort is { } effort ? $"&effort={effort}" : "");

    private readonly Contender? _baseline = servers.Baseline is null ? null : new(servers.Baseline, job, load);

    private bool CanSharpRead => ReferenceEquals(job.Photos, job.Originals);

    /// <summary>Returns the workload's row of the table.</summary>
    public async Task<object[]> RunAsync(int rounds, int seconds, CancellationToken cancellationToken)
    {
        var defaults = await _meter.MeasureDefaultsAsync(_ours, cancellationToken);
        var curves = await _meter.MeasureCurvesAsync(_ours, cancellationToken);
        var (bytes, score) = CanSharpRead ? await CompareWithSharpAsync(defaults, curves, cancellationToken) : default;
        var baseline = _baseline is null ? null : await _meter.MeasureCurvesAsync(_baseline, cancellationToken);
        await RunRoundsAsync(rounds, seconds, cancellationToken);
        return
        [
            job.Name, job.Width, Statistics.Median(_ours.PerSecond), GetSpeedup(_sharp), GetSpeedup(_matched),
            bytes ?? Absent, defaults.Average(point => point.Score), score ?? Absent,
            .. baseline is null ? [] : CompareWithBaseline(defaults, curves, baseline),
        ];
    }

    private static double GetMeanRatio(IEnumerable<double> ratios) => Math.Exp(ratios.Average(Math.Log));

    private object GetSpeedup(Contender other) =>
        other.PerSecond.Count == 0 ? Absent : Statistics.Ratio(_ours.PerSecond, other.PerSecond);

    // Also gives sharp, for each image, the quality at which it reaches the score of Millrace's default.
    private async Task<(object Bytes, object Score)> CompareWithSharpAsync(
        QualityPoint[] defaults, QualityCurve[] curves, CancellationToken cancellationToken)
    {
        var theirs = await _meter.MeasureDefaultsAsync(_sharp, cancellationToken);
        var matched = await _meter.MeasureCurvesAsync(_matched, cancellationToken);
        for (var photo = 0; photo < matched.Length; photo++)
            _matched.SetQuality(photo, Math.Min(matched[photo].GetQuality(defaults[photo].Score), job.Qualities[^1]));
        return (GetMeanRatio(theirs.Zip(curves, (point, curve) => curve.GetBytes(point.Score) / point.Bytes)),
            theirs.Average(point => point.Score));
    }

    private object[] CompareWithBaseline(QualityPoint[] defaults, QualityCurve[] curves, QualityCurve[] baseline) =>
    [
        Statistics.Ratio(_ours.Cpu, _baseline!.Cpu),
        GetMeanRatio(defaults.Zip(baseline, (point, curve) => point.Bytes / curve.GetBytes(point.Score))),
        curves.Zip(baseline, (ours, theirs) => ours.Points[1].Score - theirs.GetScore(ours.Points[1].Bytes)).Min(),
    ];

    // sharp's default AVIF effort takes seconds per image, so its speed is not measured.
    private async Task RunRoundsAsync(int rounds, int seconds, CancellationToken cancellationToken)
    {
        Contender?[] contenders =
            [_ours, CanSharpRead && job.Format != "avif" ? _sharp : null, CanSharpRead ? _matched : null, _baseline];
        var least = (Concurrency + job.Photos.Count - 1) / job.Photos.Count;
        await _ours.RunAsync(least, Concurrency, cancellationToken);
        var passes = Math.Max(least, (int)(_ours.PerSecond[0] * seconds / job.Photos.Count));
        _ours.PerSecond.Clear();
        _ours.Cpu.Clear();
        for (var round = 0; round < rounds; round++)
        {
            foreach (var contender in contenders.OfType<Contender>())
                await contender.RunAsync(passes, Concurrency, cancellationToken);
        }
    }
}
