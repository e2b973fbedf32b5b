using System.Runtime.InteropServices;
using Millrace.Imaging.Formats;
using NetVips;

namespace Millrace.Bench.Kernels;

/// <summary>
/// A lower bound for any resizer based on libjpeg-turbo. Decodes at a reduced scale and encodes an image of the output
/// size with standard Huffman tables, without resizing.
/// </summary>
internal sealed class CodecFloor : IDisposable
{
    private const string Library = "libturbojpeg.so.0";
    private const int Rgb = 0;
    private const int Subsampling420 = 2;

    private readonly nint _decoder;
    private readonly nint _encoder;
    private readonly Dictionary<Photo, (Pixels Decoded, Pixels Small)> _pixels;

    public CodecFloor(IEnumerable<Photo> photos)
    {
        if (!NativeLibrary.TryLoad(Library, out _))
            throw new InvalidOperationException($"{Library} is missing. Run as root: apt-get install -y libturbojpeg0");
        (_decoder, _encoder) = (tjInitDecompress(), tjInitCompress());
        _pixels = photos.ToDictionary(photo => photo, Prepare);
    }

    public byte[] Convert(Photo photo)
    {
        var (decoded, small) = _pixels[photo];
        nint jpeg = 0, length = 0;
        var failed = tjDecompress2(
            _decoder, photo.Bytes, photo.Bytes.Length, decoded.Bytes, decoded.Width, 0, decoded.Height, Rgb, 0);
        failed |= tjCompress2(
            _encoder, small.Bytes, small.Width, 0, small.Height, Rgb, ref jpeg, ref length, Subsampling420,
            PlainNetVips.Quality, 0);
        if (failed != 0) throw new InvalidOperationException($"libjpeg-turbo failed on {photo.Name}.");
        var result = new byte[length];
        Marshal.Copy(jpeg, result, 0, result.Length);
        tjFree(jpeg);
        return result;
    }

    public void Dispose() => _ = tjDestroy(_decoder) | tjDestroy(_encoder);

    private static (Pixels Decoded, Pixels Small) Prepare(Photo photo)
    {
        var (header, shrink) = (HeaderProbe.Read(photo.Bytes).Header!, PlainNetVips.Shrink(photo.Bytes));
        var (width, height) = ((header.Width + shrink - 1) / shrink, (header.Height + shrink - 1) / shrink);
        using var result = Image.NewFromBuffer(PlainNetVips.Convert(photo.Bytes, optimise: false));
        using var small = result.Colourspace(Enums.Interpretation.Srgb);
        return (
            new Pixels(new byte[width * height * 3], width, height),
            new Pixels(small.WriteToMemory<byte>(), small.Width, small.Height));
    }

    [DllImport(Library)]
    private static extern nint tjInitDecompress();

    [DllImport(Library)]
    private static extern nint tjInitCompress();

    [DllImport(Library)]
    private static extern int tjDestroy(nint handle);

    [DllImport(Library)]
    private static extern void tjFree(nint buffer);

    [DllImport(Library)]
    private static extern int tjDecompress2(
        nint handle, byte[] jpeg, nint length, [Out] byte[] pixels, int width, int pitch, int height, int format,
        int flags);

    [DllImport(Library)]
    private static extern int tjCompress2(
        nint handle, byte[] pixels, int width, int pitch, int height, int format, ref nint jpeg, ref nint length,
        int subsampling, int quality, int flags);

    private sealed record Pixels(byte[] Bytes, int Width, int Height);
}
