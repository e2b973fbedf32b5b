using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Imaging.Routes;

namespace Millrace.Imaging.Conversions;

/// <summary>
/// A converted image in a rented buffer. Dispose it after its bytes have been sent. This type is not a record because a
/// copy would return the buffer twice; use <see cref="Share"/> to get a second reference.
/// </summary>
/// <param name="release">Returns the buffer to its pool. Called once.</param>
public sealed class ConvertedImage(
    ReadOnlyMemory<byte> bytes, ImageFormat format, int width, int height, int frames, ImageHeader source,
    Action? release) : IDisposable
{
    private int _released;
    private int _referenceCount = 1;

    /// <summary>The encoded output. Valid until this instance is disposed.</summary>
    public ReadOnlyMemory<byte> Bytes { get; } = bytes;

    public ImageFormat Format { get; } = format;

    /// <summary>The width in pixels.</summary>
    public int Width { get; } = width;

    /// <summary>The height of one frame in pixels.</summary>
    public int Height { get; } = height;

    /// <summary>The number of frames, at least 1.</summary>
    public int Frames { get; } = frames;

    /// <summary>The header of the source image, as determined by the kernel.</summary>
    public ImageHeader Source { get; } = source;

    /// <summary>Whether the source image had missing or corrupt pixel data.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>The features of the source image that are missing from the result.</summary>
    public ImageWarnings Warnings { get; set; }

    /// <summary>The code that converted the image, or null if no pixels were encoded.</summary>
    public Route? Route { get; init; }

    /// <summary>
    /// Creates the result of an inspection. Every result needs a format, and edges and usage records of all versions
    /// expect JPEG.
    /// </summary>
    public static ConvertedImage FromMetadata(ImageMetadata metadata, ImageHeader source) =>
        new(metadata.ToBytes(), ImageFormat.Jpeg, source.Width, source.Height, 1, source, release: null);

    /// <summary>
    /// Creates another reference to the same bytes. The buffer is released when all references have been disposed. Must
    /// be called before this instance is disposed.
    /// </summary>
    public ConvertedImage Share()
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _released) != 0, this);
        Interlocked.Increment(ref _referenceCount);
        return new ConvertedImage(
            Bytes, Format, Width, Height, Frames, Source, ReleaseReference)
        { IsDamaged = IsDamaged, Warnings = Warnings };
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) == 0) ReleaseReference();
    }

    private void ReleaseReference()
    {
        if (Interlocked.Decrement(ref _referenceCount) == 0) release?.Invoke();
    }
}
