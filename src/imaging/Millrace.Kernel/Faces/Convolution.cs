using System.Numerics;
using static Millrace.Kernel.Faces.ExactMath;

namespace Millrace.Kernel.Faces;

/// <summary>
/// A convolution with TensorFlow's "same" padding, together with the operations around it. It works on a few rows at a
/// time, so that intermediate values stay in the processor's cache. Each vector lane adds its products in the same
/// order with <see cref="ExactMath"/>, so all processors compute identical results.
/// </summary>
internal sealed unsafe class Convolution
{
    private readonly float[] _weights;
    private readonly int _side;
    private readonly int _stride;
    private readonly int _inputs;
    private readonly int _outputs;

    /// <param name="shape">
    /// The shape of the weights: output channels, rows, columns and input channels. Only a pointwise convolution can
    /// have more than four input channels.
    /// </param>
    public Convolution(float[] weights, int[] shape, float[] bias, int stride)
    {
        (_side, _inputs, _stride, _outputs) = (shape[1], shape[3], stride, Tensor.Pad(bias.Length));
        // Each vector of output channels has its bias and then its weights, in the order in which they are read.
        _weights = new float[(1 + Terms) * _outputs];
        for (var output = 0; output < bias.Length; output++)
        {
            var (vector, lane) = Math.DivRem(output, Vector<float>.Count);
            var start = (vector * (1 + Terms) * Vector<float>.Count) + lane;
            _weights[start] = bias[output];
            for (var term = 0; term < Terms; term++)
                _weights[start + ((1 + term) * Vector<float>.Count)] = weights[(output * Terms) + term];
        }
    }

    /// <summary>The filter that precedes a pointwise convolution, or null.</summary>
    public DepthwiseFilter? Filter { get; init; }

    /// <summary>Whether negative results become zero (ReLU).</summary>
    public bool IsRectified { get; set; }

    private int Terms => _side * _side * _inputs;

    /// <param name="input">A tensor whose dimensions are multiples of the stride.</param>
    /// <param name="residual">
    /// Values to add before rectifying, or null. Missing channels count as zero. If none is missing, the result
    /// overwrites the residual.
    /// </param>
    public Tensor Apply(Tensor input, Tensor? residual)
    {
        var stride = Filter?.Stride ?? _stride;
        var output = CreateOutput(input.Width / stride, input.Height / stride, residual);
        // Only the last band can end within a group.
        var rows = output.Width % Tensor.GroupPixels == 0 ? 1 : Tensor.GroupPixels;
        using var band = Filter is null && _side == 1 ? null : new Tensor(output.Width, rows, Terms);
        for (var top = 0; top < output.Height; top += rows)
        {
            var count = Math.Min(rows, output.Height - top);
            var source = band is null ? input.At(0, top) : FillBand(input, top, count, band);
            var sourceChannels = (band ?? input).Channels;
            for (var x = 0; x < count * output.Width; x += Tensor.GroupPixels)
                Mix(source + (x * sourceChannels), sourceChannels, output.At(x, top), residual, (x, top));
        }
        return output;
    }

    private Tensor CreateOutput(int width, int height, Tensor? residual) =>
        residual?.Channels == _outputs ? residual : new(width, height, _outputs);

    private float* FillBand(Tensor input, int top, int count, Tensor band)
    {
        for (var row = 0; row < count; row++)
        {
            if (Filter is null) GatherRow(input, top + row, band.At(0, row), band.Channels);
            else Filter.Apply(input, top + row, band.At(0, row));
        }
        return band.At(0, 0);
    }

    // Makes each pixel's neighborhood its channels, which turns any convolution into a pointwise one. Each copy of a
    // whole vector overwrites the padding of the previous one. Odd padding of the image has its excess at the end.
    private void GatherRow(Tensor input, int y, float* target, int channels)
    {
        var (margin, side, inputs) = ((_side - _stride) / 2, _side, _inputs);
        for (var left = -margin; left < input.Width - margin; left += _stride, target += channels)
        {
            var at = target;
            for (var row = (y * _stride) - margin; row < (y * _stride) - margin + side; row++)
            {
                for (var column = left; column < left + side; column++, at += inputs)
                {
                    var isInside = (uint)row < (uint)input.Height && (uint)column < (uint)input.Width;
                    (isInside ? Round(Vector.Load(input.At(column, row))) : Vector<float>.Zero).Store(at);
                }
            }
        }
    }

    // Computes one group of pixels. Eight independent sums hide the latency of an addition.
    private void Mix(float* source, nint step, float* target, Tensor? residual, (int X, int Y) pixel)
    {
        var floor = IsRectified ? Vector<float>.Zero : new(float.NegativeInfinity);
        nint outputs = _outputs, terms = Terms, added = residual?.Channels ?? 0, triple = 3 * step;
        var addends = residual is null ? null : residual.At(pixel.X, pixel.Y);
        fixed (float* weights = _weights)
        {
            var factors = (Vector<float>*)weights;
            for (nint channel = 0; channel < outputs; channel += Vector<float>.Count)
            {
                Vector<float> s0 = *factors++, s1 = s0, s2 = s0, s3 = s0, s4 = s0, s5 = s0, s6 = s0, s7 = s0;
                for (float* a = source, b = a + (4 * step), end = a + terms; a < end; a++, b++, factors++)
                {
                    var factor = *factors;
                    s0 = AddProduct(s0, factor, new(a[0]));
                    s1 = AddProduct(s1, factor, new(a[step]));
                    s2 = AddProduct(s2, factor, new(a[2 * step]));
                    s3 = AddProduct(s3, factor, new(a[triple]));
                    s4 = AddProduct(s4, factor, new(b[0]));
                    s5 = AddProduct(s5, factor, new(b[step]));
                    s6 = AddProduct(s6, factor, new(b[2 * step]));
                    s7 = AddProduct(s7, factor, new(b[triple]));
                }
                if (channel < added)
                {
                    var from = addends + channel;
                    s0 += Vector.Load(from);
                    s1 += Vector.Load(from += added);
                    s2 += Vector.Load(from += added);
                    s3 += Vector.Load(from += added);
                    s4 += Vector.Load(from += added);
                    s5 += Vector.Load(from += added);
                    s6 += Vector.Load(from += added);
                    s7 += Vector.Load(from + added);
                }
                var to = target + channel;
                Round(Vector.MaxNative(s0, floor)).Store(to);
                Round(Vector.MaxNative(s1, floor)).Store(to += outputs);
                Round(Vector.MaxNative(s2, floor)).Store(to += outputs);
                Round(Vector.MaxNative(s3, floor)).Store(to += outputs);
                Round(Vector.MaxNative(s4, floor)).Store(to += outputs);
                Round(Vector.MaxNative(s5, floor)).Store(to += outputs);
                Round(Vector.MaxNative(s6, floor)).Store(to += outputs);
                Round(Vector.MaxNative(s7, floor)).Store(to + outputs);
            }
        }
    }
}
