using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>Quantizes the coefficients of one type of block.</summary>
internal sealed class Quantizer
{
    private const int Bits = 16;

    private readonly Vector128<int> _firstSteps;
    private readonly Vector128<int> _firstFactors;
    private readonly Vector128<int> _firstRounding;
    private readonly Vector128<int> _steps;
    private readonly Vector128<int> _factors;
    private readonly Vector128<int> _rounding;

    /// <param name="dc">The step of the DC coefficient, or 0 to omit that coefficient.</param>
    /// <param name="ac">The step of the other coefficients.</param>
    /// <param name="rounding">
    /// The 256ths of a step that are added before rounding down. Values below 128 favor smaller and cheaper levels.
    /// </param>
    public Quantizer(int dc, int ac, (int Dc, int Ac) rounding)
    {
        (_steps, _factors, _rounding) =
            (Vector128.Create(ac), Vector128.Create(GetFactor(ac)), Vector128.Create(rounding.Ac << (Bits - 8)));
        _firstSteps = _steps.WithElement(0, dc);
        _firstFactors = _factors.WithElement(0, dc == 0 ? 0 : GetFactor(dc));
        _firstRounding = _rounding.WithElement(0, rounding.Dc << (Bits - 8));
    }

    /// <summary>
    /// Quantizes the result of a forward transform, and returns the coefficients that a decoder sees.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Square Quantize(in Square coefficients, ref Levels levels)
    {
        var whole = new Square(
            Divide(coefficients.A, _firstFactors, _firstRounding), Divide(coefficients.B, _factors, _rounding),
            Divide(coefficients.C, _factors, _rounding), Divide(coefficients.D, _factors, _rounding));
        levels.Set(whole);
        return new(whole.A * _firstSteps, whole.B * _steps, whole.C * _steps, whole.D * _steps);
    }

    private static int GetFactor(int step) => (1 << Bits) / (step * Square.Precision);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Divide(Vector128<int> values, Vector128<int> factors, Vector128<int> rounding)
    {
        var sign = values >> 31;
        return ((((Vector128.Abs(values) * factors) + rounding) >> Bits) ^ sign) - sign;
    }
}
