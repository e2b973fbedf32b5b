using System.Numerics;

namespace Millrace.Billing.Rating;

/// <summary>
/// An exact rational number, used for monetary amounts before rounding. A negative amount is a credit to the tenant.
/// </summary>
/// <param name="Numerator">The numerator, which carries the sign.</param>
/// <param name="Denominator">The denominator, which is at least 1.</param>
internal readonly record struct Fraction(BigInteger Numerator, BigInteger Denominator)
{
    public static Fraction Zero { get; } = new(0, 1);

    public static Fraction operator +(Fraction one, Fraction other) => one.Denominator == other.Denominator
        ? new(one.Numerator + other.Numerator, one.Denominator)
        : Reduce((one.Numerator * other.Denominator) + (other.Numerator * one.Denominator),
            one.Denominator * other.Denominator);

    public static Fraction operator -(Fraction one, Fraction other) =>
        Reduce((one.Numerator * other.Denominator) - (other.Numerator * one.Denominator),
            one.Denominator * other.Denominator);

    /// <summary>Returns the largest integer that is less than or equal to this value.</summary>
    public BigInteger Floor() => Floor(Numerator, Denominator);

    /// <summary>
    /// Divides this value by <paramref name="step"/> and rounds to the nearest integer. Halves round up.
    /// </summary>
    public BigInteger RoundTo(long step) => Floor((2 * Numerator) + (step * Denominator), 2 * step * Denominator);

    // BigInteger division truncates toward zero, so negative results need a correction.
    private static BigInteger Floor(BigInteger above, BigInteger below)
    {
        var (whole, rest) = BigInteger.DivRem(above, below);
        return rest.Sign < 0 ? whole - 1 : whole;
    }

    private static Fraction Reduce(BigInteger above, BigInteger below)
    {
        var common = BigInteger.GreatestCommonDivisor(above, below);
        return common.IsOne ? new(above, below) : new(above / common, below / common);
    }
}
