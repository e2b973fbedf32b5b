using System.Diagnostics.CodeAnalysis;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// The kernels that wait for an image. The most recently used kernel goes first, so that only as many kernels as the
/// load needs hold memory for images. Callers are served in FIFO order. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never created.")]
internal sealed class IdleKernels
{
    private readonly Lock _lock = new();
    private readonly LinkedList<KernelProcess> _kernels = [];

    // Counts the kernels that no caller has claimed.
    private readonly SemaphoreSlim _unclaimed = new(0);

    public void Add(KernelProcess kernel)
    {
        lock (_lock)
        {
            if (kernel.Conversions == 0) _kernels.AddLast(kernel);
            else _kernels.AddFirst(kernel);
        }
        _unclaimed.Release();
    }

    /// <summary>Takes a kernel without waiting. Returns null if none is idle.</summary>
    public KernelProcess? TryTake() => _unclaimed.Wait(0) ? TakeClaimed() : null;

    public async Task<KernelProcess> TakeAsync(CancellationToken cancellationToken)
    {
        await _unclaimed.WaitAsync(cancellationToken);
        return TakeClaimed();
    }

    /// <summary>Removes a kernel. Returns false if the kernel is in use, or a caller is about to take it.</summary>
    public bool TryRemove(KernelProcess kernel)
    {
        lock (_lock) return _kernels.Contains(kernel) && _unclaimed.Wait(0) && _kernels.Remove(kernel);
    }

    private KernelProcess TakeClaimed()
    {
        lock (_lock)
        {
            var kernel = _kernels.First!.Value;
            _kernels.RemoveFirst();
            return kernel;
        }
    }
}
