using System.Reflection;
using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using NetVips;
using Sdcb.SimdCodecs.Bmp;
using Sdcb.SimdCodecs.Ico;
using Sdcb.SimdCodecs.Png;

namespace Millrace.Kernel.Decode;

/// <summary>
/// The formats that libvips does not read: each is decoded, by a library of its own, into a file that libvips does,
/// with its profile and metadata. All that follows needs to know no more of it.
/// </summary>
internal static class ForeignFormats
{
    // Letters of the usual fonts, which stay open once they were drawn.
    private static readonly byte[] Letters = Encoding.UTF8.GetBytes(
        "<svg xmlns='http://www.w3.org/2000/svg' width='9' height='9'>" + string.Concat(
            from family in (string[])["sans-serif", "serif", "monospace"]
            from style in (string[])["", " font-weight='bold'", " font-style='italic'"]
            select $"<text y='9' font-family='{family}'{style}>a</text>") + "</svg>");

    /// <summary>Loads all libraries that are installed, and opens the fonts. Before the sandbox shuts.</summary>
    public static void Load()
    {
        HeifLibrary.Load();
        JxlLibrary.Load();
        PdfLibrary.Load();
        using var drawing = Image.SvgloadBuffer(Letters);
        _ = drawing.Avg();

        // The runtime's own library for it is loaded by the first.
        using var png = new PlainPng(1, 1, 1, 8, PictureNotes.None);
        png.Add([0]);
        png.Finish();
    }

    /// <summary>What decoders consist of that are not native.</summary>
    public static Assembly[] Assemblies { get; } =
        [typeof(BmpDecoder).Assembly, typeof(IcoDecoder).Assembly, typeof(PngAnimationDecoder).Assembly];

    /// <summary>The decoders that not every machine has, for a kernel's <see cref="KernelHello.Build"/>.</summary>
    public static string Build() =>
        (HeifLibrary.CanDecode ? $"; libheif {HeifLibrary.Version}" : "")
        + (JxlLibrary.IsInstalled ? $"; libjxl {JxlLibrary.Version}" : "")
        + string.Concat(
            from format in (ImageFormat[])[ImageFormat.Heic, ImageFormat.Jxl]
            where CanWrite(format)
            select "; " + KernelBuild.WritesPart(format));

    /// <summary>Whether a file of this format can be decoded.</summary>
    public static bool CanRead(ImageFormat format) => format switch
    {
        ImageFormat.Heic => HeifLibrary.CanDecode,
        ImageFormat.Jxl => JxlLibrary.IsInstalled,
        _ => true,
    };

    /// <summary>Whether a result can have this format.</summary>
    public static bool CanWrite(ImageFormat format) => format switch
    {
        ImageFormat.Heic => HeifLibrary.CanEncode,
        ImageFormat.Jxl => JxlLibrary.CanEncode,
        _ => true,
    };

    /// <summary>The image as a file that libvips reads: itself, or what a decoder made of it.</summary>
    /// <param name="bytes">The encoded image.</param>
    /// <param name="header">What the probe found in it.</param>
    /// <param name="transform">What is made of it.</param>
    /// <param name="framesUsed">Frames that the transform works on at most.</param>
    /// <exception cref="UnreadableException">There is no picture, for a reason that it tells.</exception>
    public static (byte[] Bytes, ImageHeader Header) Open(
        byte[] bytes, ImageHeader header, Transform transform, int framesUsed)
    {
        var isAnimatedPng = header is { Format: ImageFormat.Png, Frames: > 1 } && framesUsed > 1;
        if (header.Format <= ImageFormat.Tiff && !isAnimatedPng) return (bytes, header);
        try
        {
            var decoded = isAnimatedPng ? AnimatedPng.Decode(bytes, framesUsed) : Decode(bytes, header, transform);
            return HeaderProbe.Read(decoded).Header is { } inner
                ? (decoded, inner)
                : throw UnreadableException.Damaged(header.Format.Title());
        }
        catch (Exception exception) when (exception is InvalidDataException or ArgumentException or OverflowException
            or IndexOutOfRangeException or NotSupportedException)
        {
            // What managed decoders throw at bytes that nobody foresaw.
            throw UnreadableException.Damaged(header.Format.Title());
        }
        catch (OutOfMemoryException)
        {
            throw new UnreadableException(
                ConversionFailure.KernelOutOfMemory, "The image needs more memory than one image may have.");
        }
    }

    private static byte[] Decode(byte[] bytes, ImageHeader header, Transform transform) => header.Format switch
    {
        ImageFormat.Heic => HeicDecoder.Decode(bytes, header.PixelsPerFrame),
        ImageFormat.Jxl => JxlDecoder.Decode(bytes, header.PixelsPerFrame),
        ImageFormat.Bmp => IconDecoder.DecodeBmp(bytes),
        ImageFormat.Ico => IconDecoder.DecodeIco(bytes),
        ImageFormat.Psd => PsdDecoder.Decode(bytes),
        ImageFormat.Svg => Drawings.DrawSvg(bytes, transform, DrawnPixelsMax),
        ImageFormat.Pdf => Drawings.DrawPdf(bytes, transform.Page, transform, DrawnPixelsMax),
        _ => throw new ArgumentOutOfRangeException(nameof(header), header.Format, null),
    };

    // As many as a result has by default: what is drawn larger was asked for by nobody.
    private const long DrawnPixelsMax = 50_000_000;
}
