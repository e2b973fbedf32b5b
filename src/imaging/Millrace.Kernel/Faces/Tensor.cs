using System.Numerics;
using System.Runtime.InteropServices;

namespace Millrace.Kernel.Faces;

/// <summary>
/// The interleaved values of a network layer, in native memory that is not initialized. The channels of each pixel are
/// padded to whole vectors.
/// </summary>
internal sealed unsafe class Tensor(int width, int height, int channels) : IDisposable
{
    /// <summary>The number of pixels that are computed together. A group may extend past the last pixel.</summary>
    public const int GroupPixels = 8;

    private const int CacheLineBytes = 64;

    private float* _values = (float*)NativeMemory.AlignedAlloc(
        (nuint)(((width * height) + GroupPixels) * Pad(channels)) * sizeof(float), CacheLineBytes);

    public int Width => width;

    public int Height => height;

    /// <summary>The number of channels, including the padding.</summary>
    public int Channels { get; } = Pad(channels);

    public Span<Vector<float>> Vectors => new(_values, width * height * Channels / Vector<float>.Count);

    /// <summary>Rounds a number of channels up to whole vectors.</summary>
    public static int Pad(int count) => (count + Vector<float>.Count - 1) / Vector<float>.Count * Vector<float>.Count;

    /// <summary>Returns the address of a pixel's first channel. The coordinates are not checked.</summary>
    public float* At(int x, int y) => _values + (((y * width) + x) * Channels);

    public Span<Vector<float>> GetPixel(int x, int y) => new(At(x, y), Channels / Vector<float>.Count);

    public void Dispose()
    {
        NativeMemory.AlignedFree(_values);
        _values = null;
    }
}
