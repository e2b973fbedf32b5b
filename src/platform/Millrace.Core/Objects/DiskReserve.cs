namespace Millrace.Core.Objects;

/// <summary>
/// Lets work that frees space write its records into the space that a local store reserves
/// (<c>Storage:Files:FreeBytesMin</c>). The permission follows the asynchronous flow, so it also reaches the classes
/// that such work shares with other callers.
/// </summary>
public sealed class DiskReserve : IDisposable
{
    /// <summary>The size of the largest object that may use the reserve.</summary>
    public const int ObjectBytesMax = 4 << 20;

    private static readonly AsyncLocal<DiskReserve?> Current = new();

    private readonly DiskReserve? _outer = Current.Value;

    // A task that was started inside the scope inherits it, and can outlive it.
    private volatile bool _hasEnded;

    private DiskReserve() => Current.Value = this;

    /// <summary>Allows the caller's writes to use the reserve until the result is disposed.</summary>
    public static DiskReserve Allow() => new();

    /// <summary>Returns whether the caller may write an object of this size into the reserve.</summary>
    public static bool Admits(long length) => length <= ObjectBytesMax && Current.Value is { _hasEnded: false };

    public void Dispose()
    {
        _hasEnded = true;
        Current.Value = _outer;
    }
}
