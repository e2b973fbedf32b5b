using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Kernel.Faces;

/// <summary>
/// Arithmetic that gives the same results with and without fused multiplication. The model's weights have 11
/// significant bits and rounded values have 13, so their product fits in the 24 bits of a float and is never rounded.
/// </summary>
internal static class ExactMath
{
    private const int DroppedBits = 11;

    /// <summary>Rounds to 13 significant bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector<float> Round(Vector<float> values) => Vector.AsVectorSingle(
        (Vector.AsVectorInt32(values) + new Vector<int>(1 << (DroppedBits - 1))) & new Vector<int>(-1 << DroppedBits));

    /// <param name="values">Results of <see cref="Round"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector<float> AddProduct(Vector<float> sum, Vector<float> weights, Vector<float> values) =>
        Vector.MultiplyAddEstimate(weights, values, sum);
}
