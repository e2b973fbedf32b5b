using System.Globalization;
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
        "Request", "Width", "CPU time, ms", "Speed vs. sharp", "Score", "Bytes at equal score", "Bytes at equal PSNR",
        "Blockiness, and sharp's",
    ];

    public static readonly string[] BaselineColumns = ["CPU time vs. baseline", "Bytes vs. baseline at equal score"];

    private const string Absent = "-";
    private const int RoundsMin = 3;

    private readonly QualityMeter _meter = new(job);
    private readonly Contender _ours = new(servers.Millrace, job, load);
    private readonly Contender _sharp = new(servers.Sharp, job, load) { IsSharp = true, Effort = job.SharpEffort };
    private readonly Contender? _baseline = servers.Baseline is null ? null : new(servers.Baseline, job, load);

    /// <summary>The median ratio of the request rates, or null if sharp cannot do the conversion.</summary>
    public double? Speedup => HasSharp ? Statistics.Ratio(_ours.PerSecond, _sharp.PerSecond) : null;

    private bool HasSharp => job.Options.Sharp is not null;

    /// <summary>Returns the workload's row of the table.</summary>
    public async Task<object[]> RunAsync(int rounds, int seconds, CancellationToken cancellationToken)
    {
        var ours = await _meter.MeasureDefaultsAsync(_ours, cancellationToken);
        var results = HasSharp ? await CompareWithSharpAsync(ours, cancellationToken) : [Absent, Absent, Absent];
        var baseline = _baseline is null ? null : await _meter.MeasureCurvesAsync(_baseline, cancellationToken);
        await RunRoundsAsync(rounds, seconds, cancellationToken);
        return
        [
            job.Name, job.Width, Statistics.Median(_ours.Cpu), (object?)Speedup ?? Absent,
            ours.Average(point => point.Score), .. results,
            .. baseline is null ? [] : (object[])
                [Statistics.Ratio(_ours.Cpu, _baseline!.Cpu), CompareSizes(ours, baseline, point => point.Score)],
        ];
    }

    private static double CompareSizes(QualityPoint[] ours, QualityCurve[] theirs, Func<QualityPoint, double> equal) =>
        1 / Statistics.GeometricMean(ours.Zip(theirs, (point, curve) => curve.GetSizeRatio(equal, point)));

    // Also gives sharp, for each image, the quality at which it reaches the score of Millrace's default.
    private async Task<object[]> CompareWithSharpAsync(QualityPoint[] ours, CancellationToken cancellationToken)
    {
        if (job.IsLossless)
        {
            var results = await _meter.MeasureDefaultsAsync(_sharp, cancellationToken);
            return [Statistics.GeometricMean(ours.Zip(results, (our, their) => our.Bytes / their.Bytes)), Absent,
                Absent];
        }
        var theirs = await _meter.MeasureCurvesAsync(_sharp, cancellationToken);
        for (var photo = 0; photo < theirs.Length; photo++)
        {
            var quality = theirs[photo].Get(point => point.Quality, point => point.Score, ours[photo]);
            _sharp.SetQuality(photo, quality);
        }
        var blocks =
            ours.Zip(theirs, (our, curve) => curve.Get(point => point.Blockiness, point => point.LogBytes, our));
        return
        [
            CompareSizes(ours, theirs, point => point.Score), CompareSizes(ours, theirs, point => point.Psnr),
            string.Create(
                CultureInfo.InvariantCulture,
                $"{ours.Average(point => point.Blockiness):0.00}, {blocks.Average():0.00}"),
        ];
    }

    // Many short rounds spread changes in the machine's speed evenly over the servers. A round must fill every
    // connection, so slow conversions get fewer and longer rounds.
    private async Task RunRoundsAsync(int rounds, int seconds, CancellationToken cancellationToken)
    {
        var contenders = new[] { _ours, HasSharp ? _sharp : null, _baseline }.OfType<Contender>().ToList();
        var least = (job.Concurrency + job.Photos.Count - 1) / job.Photos.Count;
        foreach (var contender in contenders) await contender.RunAsync(least, cancellationToken);
        var rates = contenders.ConvertAll(one => one.PerSecond[0] / job.Photos.Count);
        var passes = rates.ConvertAll(rate => Math.Max(least, (int)(rate * seconds)));
        var affordable = (int)(rounds * seconds / rates.Average(rate => least / rate));
        contenders.ForEach(one => one.PerSecond.Clear());
        contenders.ForEach(one => one.Cpu.Clear());
        for (var round = 0; round < Math.Min(rounds, Math.Max(RoundsMin, affordable)); round++)
        {
            foreach (var (one, count) in contenders.Zip(passes)) await one.RunAsync(count, cancellationToken);
        }
    }
}
