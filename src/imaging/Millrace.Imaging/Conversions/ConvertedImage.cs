using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Conversions;

/// <summary>
/// A converted image. Dispose it once its bytes have been sent: they stand in a rented buffer. No record, as a copy of
/// it would give the buffer back a second time; <see cref="Share"/> makes one that does not.
/// </summary>
/// <param name="bytes">The encoded result; valid until disposed.</param>
/// <param name="format">Its format.</param>
/// <param name="width">Pixels.</param>
/// <param name="height">Pixels of one frame.</param>
/// <param name="frames">At least 1.</param>
/// <param name="source">What the kernel found the source to be.</param>
/// <param name="release">Gives the buffer back; called once.</param>
public sealed class ConvertedImage(
    ReadOnlyMemory<byte> bytes, ImageFormat format, int width, int height, int frames, ImageHeader source,
    Action? release) : IDisposable
{
    private int _released;
    private int _holders = 1;

    /// <summary>The encoded result; valid until disposed.</summary>
    public ReadOnlyMemory<byte> Bytes { get; } = bytes;

    public ImageFormat Format { get; } = format;

    /// <summary>Pixels.</summary>
    public int Width { get; } = width;

    /// <summary>Pixels of one frame.</summary>
    public int Height { get; } = height;

    /// <summary>At least 1.</summary>
    public int Frames { get; } = frames;

    /// <summary>What the kernel found the source to be.</summary>
    public ImageHeader Source { get; } = source;

    /// <summary>Whether pixels of the source were missing or broken. Default false.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>
    /// The same bytes for a second holder: they are given back once both have disposed theirs. Called before this one
    /// is disposed.
    /// </summary>
    public ConvertedImage Share()
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _released) != 0, this);
        Interlocked.Increment(ref _holders);
        return new ConvertedImage(Bytes, Format, Width, Height, Frames, Source, Leave) { IsDamaged = IsDamaged };
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) == 0) Leave();
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _holders) == 0) release?.Invoke();
    }
}
