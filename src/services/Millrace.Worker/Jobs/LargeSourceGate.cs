using System.Threading.Channels;

namespace Millrace.Worker.Jobs;

/// <summary>
/// Limits the number of large sources in memory. A worker holds many more jobs than it has kernels, which it can afford
/// only for files of an ordinary size. Thread-safe.
/// </summary>
internal sealed class LargeSourceGate(int slots)
{
    private const long OrdinaryBytesMax = 32 << 20;

    private readonly Channel<bool> _taken = Channel.CreateBounded<bool>(slots);

    /// <summary>Waits until a source may be read. Returns the permit to dispose, or null if it needs none.</summary>
    public async Task<IDisposable?> EnterAsync(long sourceBytes, CancellationToken cancellationToken)
    {
        if (sourceBytes <= OrdinaryBytesMax) return null;
        await _taken.Writer.WriteAsync(true, cancellationToken);
        return new Permit(_taken.Reader);
    }

    private sealed class Permit(ChannelReader<bool> taken) : IDisposable
    {
        public void Dispose() => taken.TryRead(out _);
    }
}
