using System.Reflection;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Typefaces;
using Sdcb.SimdCodecs.Bmp;
using Sdcb.SimdCodecs.Ico;
using Sdcb.SimdCodecs.Png;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Handles the raster formats that the libvips pipeline does not load directly. Each is decoded by a separate library
/// into a <see cref="SourceFile"/> with the same profile and metadata, so later steps need no special cases.
/// </summary>
internal static class ExternalCodecs
{
    private static ReadOnlySpan<byte> SampleSvg =>
        "<svg xmlns='http://www.w3.org/2000/svg' width='9' height='9'><text y='9'>a</text></svg>"u8;

    // PDFium lists the installed fonts when it first meets a font that is not embedded.
    private static ReadOnlySpan<byte> SamplePdf =>
        """
        %PDF-1.4
        1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
        2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
        3 0 obj <</Type/Page/MediaBox[0 0 9 9]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>> endobj
        4 0 obj <</Length 20>> stream
        BT /F 9 Tf (a) Tj ET
        endstream endobj
        5 0 obj <</Type/Font/Subtype/TrueType/BaseFont/Absent>> endobj
        trailer <</Root 1 0 R>>
        """u8;

    /// <summary>Loads and tests PDFium. Must be called before the sandbox is enabled.</summary>
    public static void LoadPdf()
    {
        PdfLibrary.Load(InstalledFonts.Directories);
        RenderSample(SamplePdf, ImageFormat.Pdf);
    }

    /// <summary>Loads the libraries that are not optional. Must be called before the sandbox is enabled.</summary>
    public static void Load()
    {
        RenderSample(SampleSvg, ImageFormat.Svg);

        // Writing a PNG makes the .NET runtime load its native compression library.
        using var png = new PngWriter(1, 1, 1, 8, EmbeddedMetadata.None);
        png.Add([0]);
        png.Finish();
    }

    /// <summary>The assemblies of the managed decoders.</summary>
    public static Assembly[] Assemblies { get; } =
        [typeof(BmpDecoder).Assembly, typeof(IcoDecoder).Assembly, typeof(PngAnimationDecoder).Assembly];

    /// <summary>Describes the installed optional codecs for <see cref="KernelHello.Build"/>.</summary>
    public static string DescribeBuild() =>
        (CanRead(ImageFormat.Heic) ? $"; libheif {HeifLibrary.Version}" : "")
        + (CanRead(ImageFormat.Jxl) ? $"; libjxl {JxlLibrary.Version}" : "")
        + (CanRead(ImageFormat.Pdf) ? "" : "; " + KernelBuild.NoPdfToken)
        + string.Concat(
            from format in (ImageFormat[])[ImageFormat.Heic, ImageFormat.Jxl]
            where CanWrite(format)
            select "; " + KernelBuild.GetEncoderToken(format));

    /// <summary>Returns whether a decoder for the format is available.</summary>
    public static bool CanRead(ImageFormat format) => format switch
    {
        _ when OptionalCodecs.IsDisabled(format, isEncoder: false) => false,
        ImageFormat.Heic => HeifLibrary.CanDecode,
        ImageFormat.Jxl => JxlLibrary.IsInstalled,
        _ => !format.IsVideo(),
    };

    /// <summary>Returns whether an encoder for the format is available.</summary>
    public static bool CanWrite(ImageFormat format) => format switch
    {
        _ when OptionalCodecs.IsDisabled(format, isEncoder: true) => false,
        ImageFormat.Heic => HeifLibrary.CanEncode,
        ImageFormat.Jxl => JxlLibrary.CanEncode,
        _ => true,
    };

    /// <summary>Returns the image in a form that libvips can load. The caller must dispose the result.</summary>
    /// <param name="framesUsed">The maximum number of frames that the transform uses.</param>
    /// <param name="pages">The frames that a still result uses. A decoded image contains only these.</param>
    /// <param name="keepsDamaged">Whether to accept a partially decoded HEIC.</param>
    /// <exception cref="ImageDecodeException">The image cannot be decoded.</exception>
    public static SourceFile Open(
        SourceFile file, int framesUsed, (int First, int Count)? pages = null, bool keepsDamaged = false)
    {
        if (file.Pixels is not null) return file.Share(file.Header);
        var (bytes, header) = (file.Bytes, file.Header);
        if (header.Format is ImageFormat.Avif or ImageFormat.Heic) bytes = HeifRepair.Apply(bytes);
        var frames = pages is var (first, count)
            ? new FrameRange(first, count, IsStacked: true)
            : new FrameRange(0, Math.Min(header.Frames, framesUsed), IsStacked: false);
        if (header.Format == ImageFormat.Webp && !keepsDamaged) ZeroedWebp.Verify(bytes, header, frames.End);
        if (IsReadByLibvips(bytes, header.Format, frames)) return new(bytes, header);
        try
        {
            return Decode(bytes, header, frames, keepsDamaged);
        }
        catch (Exception exception) when (exception is InvalidDataException or ArgumentException or OverflowException
            or IndexOutOfRangeException or NotSupportedException or IOException)
        {
            // Managed decoders throw these exceptions on malformed input.
            throw ImageDecodeException.Damaged(header.Format.Title());
        }
        catch (EntryPointNotFoundException)
        {
            // The library lacks a function that only some files need.
            throw CreateUnavailableError(header.Format);
        }
        catch (OutOfMemoryException)
        {
            throw ImageDecodeException.OutOfMemory();
        }
    }

    /// <summary>Creates the error for a format whose optional library is missing or unusable.</summary>
    public static ImageDecodeException CreateUnavailableError(ImageFormat format) => ImageDecodeException.Unsupported(
        $"{format.Title()} input is not available on this server. The operator must install a working decoder: "
        + KernelBuild.GetDecoderInstallCommand(format) + ".");

    // libvips reads only the still image of a PNG or AVIF, which in a PNG need not be the first frame.
    private static bool IsReadByLibvips(byte[] bytes, ImageFormat format, FrameRange frames) => format switch
    {
        ImageFormat.Png => frames.End <= 1 && !HeaderProbe.HasPngPoster(bytes),
        ImageFormat.Avif => frames.End <= 1,
        _ => format.Info().HasVipsLoader,
    };

    private static SourceFile Decode(byte[] bytes, ImageHeader header, FrameRange frames, bool keepsDamaged) =>
        header.Format switch
        {
            _ when header.Format.IsVideo() =>
                throw ImageDecodeException.Unsupported("A video can only be the source."),
            _ when !CanRead(header.Format) => throw CreateUnavailableError(header.Format),
            ImageFormat.Png => AnimatedPng.Decode(bytes, frames),
            ImageFormat.Avif => AnimatedAvif.Decode(bytes, header, frames),
            ImageFormat.Heic => HeicDecoder.Decode(bytes, header, keepsDamaged),
            ImageFormat.Jxl => JxlDecoder.Decode(bytes, header.PixelsPerFrame, frames),
            ImageFormat.Bmp => BmpReader.Decode(bytes),
            ImageFormat.Ico => IconDecoder.Decode(bytes, header),
            ImageFormat.Psd => PsdDecoder.Decode(bytes),
            _ => throw new ArgumentOutOfRangeException(nameof(header), header.Format, null),
        };

    private static void RenderSample(ReadOnlySpan<byte> sample, ImageFormat format)
    {
        using var renderer = VectorRenderer.Open(sample.ToArray(), format, page: 0);
        using var image = renderer.Render(VectorWindow.Whole(9, 9));
        _ = image.Avg();
    }
}
