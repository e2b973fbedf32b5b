using System.Numerics;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Converts the coefficients of a 12-bit JPEG to 8-bit precision. The DCT is linear, so the coefficients can be
/// rescaled without decoding any pixels.
/// </summary>
internal sealed class DepthReduction
{
    private const double Factor = 1 << 4;
    private const int StepMax = byte.MaxValue;
    private const int AcMax = (1 << StandardHuffmanCodes.AcSizeMax) - 1;
    private const int DcMax = 1 << (StandardHuffmanCodes.DcSizeMax - 1);

    private readonly Component _component;
    private readonly double[] _factors = new double[Component.BlockSize];

    /// <param name="steps">The quantization table of the component.</param>
    public DepthReduction(Component component, ushort[] steps)
    {
        _component = component;
        for (var i = 0; i < steps.Length; i++) _factors[i] = steps[i] / (Factor * ReduceStep(steps[i]));
    }

    /// <summary>Returns the 8-bit quantization table for the output, in DQT order.</summary>
    public static byte[] ReduceTable(ushort[] steps) => [.. steps.Select(ReduceStep)];

    /// <summary>Rescales the current MCU row in place. Call this method after all scans have decoded the row.</summary>
    public void Apply()
    {
        for (var block = 0; block < _component.Dc.Length; block++)
        {
            _component.Dc[block] = (short)Math.Clamp(Math.Round(_component.Dc[block] * _factors[0]), -DcMax, DcMax - 1);
            var coefficients = _component.GetAc(block);
            ref var nonZero = ref _component.NonZero[block];
            for (var left = nonZero; left != 0; left &= left - 1)
            {
                var at = BitOperations.TrailingZeroCount(left);
                coefficients[at] = (short)Math.Clamp(Math.Round(coefficients[at] * _factors[at]), -AcMax, AcMax);
                if (coefficients[at] == 0) nonZero &= ~(1UL << at);
            }
        }
    }

    private static byte ReduceStep(ushort wide) => (byte)Math.Clamp(Math.Round(wide / Factor), 1, StepMax);
}
