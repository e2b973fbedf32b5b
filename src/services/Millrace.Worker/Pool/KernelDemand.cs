namespace Millrace.Worker.Pool;

/// <summary>
/// Decides how many regular kernels run: the highest recent number of concurrent images, plus the spares. The number
/// rises immediately, and falls only after a whole period with fewer images. Thread-safe.
/// </summary>
/// <param name="started">The number of kernels that the caller starts itself.</param>
internal sealed class KernelDemand(int kernelsMin, int kernelsMax, int spares, int started)
{
    private readonly Lock _lock = new();
    private int _planned = started;
    private int _images;
    private int _peak;
    private int _previousPeak;

    /// <summary>Whether there has been no image for a whole period.</summary>
    public bool IsIdle
    {
        get
        {
            lock (_lock) return _peak == 0 && _previousPeak == 0;
        }
    }

    /// <summary>The number of kernels that are running or starting.</summary>
    public int Planned => Volatile.Read(ref _planned);

    private int Needed => Math.Clamp(Math.Max(_peak, _previousPeak), kernelsMin, kernelsMax) + spares;

    /// <summary>Counts an image that waits for a kernel or is being converted.</summary>
    public void BeginImage()
    {
        lock (_lock) _peak = Math.Max(_peak, ++_images);
    }

    public void EndImage()
    {
        lock (_lock) _images--;
    }

    /// <summary>Returns the number of further images that would each get a kernel and a processor.</summary>
    public int CountIdle(int processors)
    {
        lock (_lock) return Math.Max(0, Math.Min(kernelsMax, processors) - _images);
    }

    public void EndPeriod()
    {
        lock (_lock)
        {
            _previousPeak = _peak;
            _peak = _images;
        }
    }

    /// <summary>Returns whether a kernel is missing. If so, the caller must start one.</summary>
    public bool TryAddKernel()
    {
        lock (_lock)
        {
            if (_planned >= Needed) return false;
            _planned++;
            return true;
        }
    }

    /// <summary>Removes a kernel if there are too many. The caller must then stop it without replacing it.</summary>
    /// <param name="tryRemove">Takes the kernel out of the pool, or returns false if it is in use.</param>
    public bool TryRemoveKernel(Func<bool> tryRemove)
    {
        lock (_lock)
        {
            if (_planned <= Needed || !tryRemove()) return false;
            _planned--;
            return true;
        }
    }
}
