namespace Millrace.Bench.Comparison;

/// <summary>One result of a conversion.</summary>
internal readonly record struct QualityPoint(int Quality, double Score, double Bytes);

/// <summary>
/// The results for one image at increasing qualities. The score is taken to be linear in the logarithm of the size
/// between two results, and beyond the first and the last.
/// </summary>
internal sealed class QualityCurve(IReadOnlyList<QualityPoint> points)
{
    public IReadOnlyList<QualityPoint> Points => points;

    public double GetBytes(double score) => Math.Exp(Interpolate(point => point.Score, LogBytes, score));

    public double GetScore(double bytes) => Interpolate(LogBytes, point => point.Score, Math.Log(bytes));

    public double GetQuality(double score) => Interpolate(point => point.Score, point => point.Quality, score);

    private static double LogBytes(QualityPoint point) => Math.Log(point.Bytes);

    private double Interpolate(Func<QualityPoint, double> known, Func<QualityPoint, double> wanted, double value)
    {
        var next = Math.Clamp(points.Count(point => known(point) < value), 1, points.Count - 1);
        var (low, high) = (points[next - 1], points[next]);
        var share = known(high) == known(low) ? 0 : (value - known(low)) / (known(high) - known(low));
        return double.Lerp(wanted(low), wanted(high), share);
    }
}
