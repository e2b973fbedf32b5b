using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Jpeg.Buffers;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// An encoded image, or the result of a decoder outside libvips. Such a result counts as a PNG: its file has one pixel
/// and the metadata, which libvips thus reads in the same way for all formats.
/// </summary>
internal sealed class SourceFile(byte[] bytes, ImageHeader header) : IDisposable
{
    public byte[] Bytes => bytes;

    /// <summary>The format and the size of the whole image.</summary>
    public ImageHeader Header => header;

    /// <summary>The decoded pixels, or null if they are in the file.</summary>
    public Image? Pixels { get; private init; }

    /// <summary>Wraps decoded rows, which stay pinned while libvips needs them.</summary>
    /// <param name="channels">1 or 3, plus one for straight (not premultiplied) alpha.</param>
    /// <param name="bits">The bits per channel, 8 or 16. 16-bit samples are big-endian.</param>
    public static SourceFile FromPixels(
        ReadOnlyMemory<byte> pixels, int width, int height, int channels, int bits, EmbeddedMetadata notes)
    {
        using var png = new PngWriter(1, 1, channels, bits, notes);
        png.Add(new byte[png.RowBytes]);
        var format = bits == 8 ? Enums.BandFormat.Uchar : Enums.BandFormat.Ushort;
        using var image = Image.NewFromMemory(pixels, width, height, channels, format);
        return new(png.Finish(), new(ImageFormat.Png, width, height)) { Pixels = image.Byteswap() };
    }

    /// <summary>Like <see cref="FromPixels"/>, for a decoder that fills in the rows from top to bottom.</summary>
    public static SourceFile FromRows(
        int width, int height, int channels, int bits, EmbeddedMetadata notes, Action<int, Span<byte>> writeRow)
    {
        var rowBytes = width * channels * (bits / 8);
        using var pixels = CreateBuffer((long)rowBytes * height);
        for (var y = 0; y < height; y++) writeRow(y, pixels.Span.Slice(y * rowBytes, rowBytes));
        return FromPixels(pixels.Memory, width, height, channels, bits, notes);
    }

    /// <summary>Wraps a file that a decoder has extracted or written.</summary>
    /// <exception cref="InvalidDataException">The file has no valid header.</exception>
    public static SourceFile Probe(byte[] file) =>
        new(file, HeaderProbe.Read(file).Value ?? throw new InvalidDataException("The inner file is invalid."));

    /// <summary>Returns a buffer for decoded pixels.</summary>
    /// <exception cref="ImageDecodeException">A buffer cannot be that large.</exception>
    public static PooledBuffer<byte> CreateBuffer(long length) => length <= Array.MaxLength
        ? new((int)length)
        : throw ImageDecodeException.Unsupported("The image is too large to decode.");

    /// <summary>Returns an instance with the same image, which must be disposed separately.</summary>
    public SourceFile Share(ImageHeader newHeader) => new(bytes, newHeader) { Pixels = Pixels?.Copy() };

    /// <summary>Completes an image that libvips has loaded from the file. Takes ownership of it.</summary>
    public Image AddPixels(Image loaded)
    {
        if (Pixels is null) return loaded;
        // The result gets the metadata of the first image.
        using (loaded) return loaded.Insert(Pixels, 0, 0, expand: true);
    }

    public void Dispose() => Pixels?.Dispose();
}
