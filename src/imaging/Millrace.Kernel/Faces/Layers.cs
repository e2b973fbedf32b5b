using System.Numerics;

namespace Millrace.Kernel.Faces;

/// <summary>The network operations that have no weights. The caller must dispose the results.</summary>
internal static class Layers
{
    public static Tensor Add(Tensor first, Tensor second)
    {
        var output = new Tensor(first.Width, first.Height, first.Channels);
        Span<Vector<float>> left = first.Vectors, right = second.Vectors, target = output.Vectors;
        for (var i = 0; i < target.Length; i++) target[i] = ExactMath.Round(left[i] + right[i]);
        return output;
    }

    /// <summary>Keeps the maximum of each square of four pixels.</summary>
    public static Tensor Pool(Tensor input)
    {
        var output = new Tensor(input.Width / 2, input.Height / 2, input.Channels);
        for (var at = 0; at < output.Width * output.Height; at++)
        {
            var (y, x) = Math.DivRem(at, output.Width);
            Span<Vector<float>> a = input.GetPixel(2 * x, 2 * y), b = input.GetPixel((2 * x) + 1, 2 * y);
            Span<Vector<float>> c = input.GetPixel(2 * x, (2 * y) + 1), d = input.GetPixel((2 * x) + 1, (2 * y) + 1);
            var target = output.GetPixel(x, y);
            for (var i = 0; i < target.Length; i++)
                target[i] = Vector.MaxNative(Vector.MaxNative(a[i], b[i]), Vector.MaxNative(c[i], d[i]));
        }
        return output;
    }

    /// <summary>Doubles the dimensions with bilinear interpolation between pixel centers.</summary>
    public static Tensor Enlarge(Tensor input)
    {
        var output = new Tensor(input.Width * 2, input.Height * 2, input.Channels);
        for (var at = 0; at < output.Width * output.Height; at++)
        {
            var (y, x) = Math.DivRem(at, output.Width);
            var (farX, farY) = (FindFar(x, input.Width), FindFar(y, input.Height));
            Span<Vector<float>> a = input.GetPixel(x / 2, y / 2), b = input.GetPixel(farX, y / 2);
            Span<Vector<float>> c = input.GetPixel(x / 2, farY), d = input.GetPixel(farX, farY);
            var target = output.GetPixel(x, y);
            for (var i = 0; i < target.Length; i++) target[i] = Blend(Blend(a[i], b[i]), Blend(c[i], d[i]));
        }
        return output;

        static int FindFar(int at, int length) => Math.Clamp((at / 2) + (at % 2 == 0 ? -1 : 1), 0, length - 1);

        static Vector<float> Blend(Vector<float> near, Vector<float> far) => (near * 0.75f) + (far * 0.25f);
    }
}
