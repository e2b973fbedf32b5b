using System.Numerics;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Makes coefficients of 12-bit samples those of the same picture with 8 bits. Both are sums over samples, so that no
/// pixel has to be decoded for it.
/// </summary>
internal sealed class DepthReduction
{
    private const double Factor = 1 << 4;
    private const int StepMax = byte.MaxValue;
    private const int AcMax = (1 << BlockCodes.AcSizeMax) - 1;
    private const int DcMax = 1 << (BlockCodes.DcSizeMax - 1);

    private readonly Component _component;
    private readonly double[] _factors = new double[Component.BlockSize];

    /// <param name="component">Whose coefficients they are.</param>
    /// <param name="steps">Of its quantization table.</param>
    public DepthReduction(Component component, ushort[] steps)
    {
        _component = component;
        for (var i = 0; i < steps.Length; i++) _factors[i] = steps[i] / (Factor * Step(steps[i]));
    }

    /// <summary>The quantization table that the result has, as DQT has it without the number.</summary>
    public static byte[] StepsOf(ushort[] steps) => [.. steps.Select(Step)];

    /// <summary>Changes the row of MCUs that all scans have decoded.</summary>
    public void Apply()
    {
        for (var block = 0; block < _component.Dc.Length; block++)
        {
            _component.Dc[block] = (short)Math.Clamp(Math.Round(_component.Dc[block] * _factors[0]), -DcMax, DcMax - 1);
            var coefficients = _component.AcOf(block);
            ref var nonZero = ref _component.NonZero[block];
            for (var left = nonZero; left != 0; left &= left - 1)
            {
                var at = BitOperations.TrailingZeroCount(left);
                coefficients[at] = (short)Math.Clamp(Math.Round(coefficients[at] * _factors[at]), -AcMax, AcMax);
                if (coefficients[at] == 0) nonZero &= ~(1UL << at);
            }
        }
    }

    private static byte Step(ushort wide) => (byte)Math.Clamp(Math.Round(wide / Factor), 1, StepMax);
}
