namespace Millrace.Bench.Comparison;

/// <summary>One result of a conversion.</summary>
/// <param name="Score">The SSIMULACRA 2 score.</param>
/// <param name="Psnr">The peak signal-to-noise ratio of the luma, in decibels.</param>
/// <param name="Blockiness">See <see cref="LumaMetrics.GetBlockiness"/>.</param>
internal readonly record struct QualityPoint(int Quality, double Bytes, double Score, double Psnr, double Blockiness)
{
    public double LogBytes => Math.Log(Bytes);
}

/// <summary>
/// The results for one image at increasing qualities. Every measure is taken to be linear in the logarithm of the size
/// between two results, and before the first. The last result stands for everything beyond it, because a score levels
/// off where the scaler limits it, and extrapolating would multiply the size.
/// </summary>
internal sealed class QualityCurve(IReadOnlyList<QualityPoint> points)
{
    /// <summary>Returns one measure at the point where another equals that of a result.</summary>
    /// <param name="equal">A measure that grows with the quality.</param>
    public double Get(Func<QualityPoint, double> wanted, Func<QualityPoint, double> equal, QualityPoint result)
    {
        var next = Math.Clamp(points.Count(point => equal(point) < equal(result)), 1, points.Count - 1);
        var (low, high) = (points[next - 1], points[next]);
        var share = equal(high) == equal(low) ? 0 : (equal(result) - equal(low)) / (equal(high) - equal(low));
        return double.Lerp(wanted(low), wanted(high), Math.Min(share, 1));
    }

    /// <summary>
    /// Returns the size at which a measure equals that of a result, divided by the size of the result.
    /// </summary>
    public double GetSizeRatio(Func<QualityPoint, double> equal, QualityPoint result) =>
        Math.Exp(Get(point => point.LogBytes, equal, result)) / result.Bytes;
}
