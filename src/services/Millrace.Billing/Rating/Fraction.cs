using System.Numerics;

namespace Millrace.Billing.Rating;

/// <summary>
/// An exact rational number, used for monetary amounts before rounding. A negative amount is a credit to the tenant.
/// </summary>
/// <param name="Above">The numerator, which carries the sign.</param>
/// <param name="Below">The denominator, which is at least 1.</param>
internal readonly record struct Fraction(BigInteger Above, BigInteger Below)
{
    public static Fraction Zero { get; } = new(0, 1);

    public static Fraction operator +(Fraction one, Fraction other) => one.Below == other.Below
        ? new(one.Above + other.Above, one.Below)
        : Reduced((one.Above * other.Below) + (other.Above * one.Below), one.Below * other.Below);

    public static Fraction operator -(Fraction one, Fraction other) =>
        Reduced((one.Above * other.Below) - (other.Above * one.Below), one.Below * other.Below);

    /// <summary>Returns the largest integer that is less than or equal to this value.</summary>
    public BigInteger Floor() => Floor(Above, Below);

    /// <summary>
    /// Divides this value by <paramref name="step"/> and rounds to the nearest integer. Halves round up.
    /// </summary>
    public BigInteger RoundTo(long step) => Floor((2 * Above) + (step * Below), 2 * step * Below);

    // BigInteger division truncates toward zero, so negative results need a correction.
    private static BigInteger Floor(BigInteger above, BigInteger below)
    {
        var (whole, rest) = BigInteger.DivRem(above, below);
        return rest.Sign < 0 ? whole - 1 : whole;
    }

    private static Fraction Reduced(BigInteger above, BigInteger below)
    {
        var common = BigInteger.GreatestCommonDivisor(above, below);
        return common.IsOne ? new(above, below) : new(above / common, below / common);
    }
}
