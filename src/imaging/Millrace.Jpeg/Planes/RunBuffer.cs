using System.Runtime.InteropServices;
using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Planes;

/// <summary>A pooled buffer of <see cref="FloatRun"/> elements, which are zero at first.</summary>
internal sealed class RunBuffer : IDisposable
{
    private readonly PooledBuffer<FloatRun> _runs;

    public RunBuffer(int runs)
    {
        _runs = new(runs);
        // Unused vector elements are also computed, and leftover denormal values would slow down the arithmetic.
        Runs.Clear();
    }

    public Span<FloatRun> Runs => _runs.Span;

    public Span<FloatSquare> Squares => MemoryMarshal.Cast<FloatRun, FloatSquare>(Runs);

    public void Dispose() => _runs.Dispose();
}
