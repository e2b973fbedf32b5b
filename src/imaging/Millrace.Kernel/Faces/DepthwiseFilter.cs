using System.Numerics;
using static Millrace.Kernel.Faces.ExactMath;

namespace Millrace.Kernel.Faces;

/// <summary>A 3 × 3 convolution of each channel by itself, with TensorFlow's "same" padding.</summary>
internal sealed unsafe class DepthwiseFilter
{
    private const int Side = 3;

    // Each vector of channels has its bias and then its nine weights.
    private const int Values = 1 + (Side * Side);

    private readonly float[] _weights;

    /// <param name="weights">The weights by row, column and channel.</param>
    /// <param name="stride">1 or 2.</param>
    public DepthwiseFilter(float[] weights, float[] bias, int stride)
    {
        (Stride, _weights) = (stride, new float[Values * Tensor.Pad(bias.Length)]);
        float[] values = [.. bias, .. weights];
        for (var i = 0; i < values.Length; i++)
        {
            var (vector, lane) = Math.DivRem(i % bias.Length, Vector<float>.Count);
            _weights[(((vector * Values) + (i / bias.Length)) * Vector<float>.Count) + lane] = values[i];
        }
    }

    public int Stride { get; }

    /// <summary>Computes one row of the result, which has as many channels as the input.</summary>
    public void Apply(Tensor input, int y, float* target)
    {
        // With a stride of 2, all padding is at the end.
        var (first, middle) = (Stride - 1, ((y + 1) * Stride) - 1);
        nint channels = input.Channels, row = input.Width * channels;
        // A row outside the image is replaced with the middle one, with weights of zero.
        var (above, below) = (middle > 0 ? -row : 0, middle < input.Height - 1 ? row : 0);
        fixed (float* weights = _weights)
        {
            var factors = (Vector<float>*)weights;
            for (var channel = 0; channel < channels; channel += Vector<float>.Count, factors += Values)
                FilterChannels(input, input.At(first, middle) + channel, above, below, factors, target + channel);
        }
    }

    private void FilterChannels(
        Tensor input, float* center, nint above, nint below, Vector<float>* factors, float* target)
    {
        var (top, bottom) = (new Vector<float>(-Math.Sign(above)), new Vector<float>(Math.Sign(below)));
        Vector<float> bias = factors[0], w1 = factors[1] * top, w2 = factors[2] * top, w3 = factors[3] * top;
        Vector<float> w4 = factors[4], w5 = factors[5], w6 = factors[6];
        Vector<float> w7 = factors[7] * bottom, w8 = factors[8] * bottom, w9 = factors[9] * bottom;
        nint right = input.Channels, left = -right, stride = Stride, last = input.Width - 1, step = stride * right;
        for (var x = stride - 1; x <= last; x += stride, center += step, target += right)
        {
            float* upper = center + above, lower = center + below;
            var sum = bias;
            if (x > 0) sum = AddProduct(sum, w1, Vector.Load(upper + left));
            sum = AddProduct(sum, w2, Vector.Load(upper));
            if (x < last) sum = AddProduct(sum, w3, Vector.Load(upper + right));
            if (x > 0) sum = AddProduct(sum, w4, Vector.Load(center + left));
            sum = AddProduct(sum, w5, Vector.Load(center));
            if (x < last) sum = AddProduct(sum, w6, Vector.Load(center + right));
            if (x > 0) sum = AddProduct(sum, w7, Vector.Load(lower + left));
            sum = AddProduct(sum, w8, Vector.Load(lower));
            if (x < last) sum = AddProduct(sum, w9, Vector.Load(lower + right));
            Round(sum).Store(target);
        }
    }
}
