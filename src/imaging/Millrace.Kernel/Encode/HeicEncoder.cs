using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Decode;
using NetVips;
using static Millrace.Kernel.Decode.HeifLibrary;

namespace Millrace.Kernel.Encode;

/// <summary>Encodes HEIC on a single thread with the system's libheif, version 1.15 or later (heif.h).</summary>
/// <remarks>
/// It must run once before the sandbox is enabled, because x265 inspects the processor on first use.
/// </remarks>
internal static unsafe partial class HeicEncoder
{
    private const int Bits = 8;

    // ITU-T H.273 code points: the sRGB primaries and transfer function, and the YCbCr and identity (RGB) matrices.
    private const int SrgbPrimaries = 1;
    private const int SrgbTransfer = 13;
    private const int YCbCrMatrix = 6;
    private const int Identity = 0;

    // The x265 presets, indexed by effort.
    private static readonly string[] Presets =
    [
        "ultrafast", "superfast", "veryfast", "faster", "fast", "medium", "slow", "slower", "veryslow", "placebo",
    ];

    // The ICC profile that marks the output as sRGB. libheif omits the equivalent H.273 code points, because some macOS
    // versions cannot open files that have only those.
    private static readonly byte[] Srgb = Image.ProfileLoad("srgb");

    // libheif requires a non-null message in every heif_error, even on success.
    private static readonly nint NoMessage = Marshal.StringToCoTaskMemUTF8("");

    /// <summary>Encodes an RGB or RGBA image.</summary>
    /// <param name="quality">The quality from 1 to 100, or null for lossless.</param>
    /// <param name="hasAllColors">Whether to store chroma at full resolution (4:4:4).</param>
    /// <param name="effort">The compression effort, 0 to 9.</param>
    public static byte[] Encode(RawImage picture, int? quality, bool hasAllColors, int effort)
    {
        var coding = heif_nclx_color_profile_alloc();
        var (context, image, encoder) = (heif_context_alloc(), (nint)0, (nint)0);
        try
        {
            (coding->Primaries, coding->Transfer, coding->Matrix, coding->IsFullRange) =
                (SrgbPrimaries, SrgbTransfer, quality is null ? Identity : YCbCrMatrix, 1);
            Check(heif_context_get_encoder_for_format(context, Hevc, out encoder));
            Check(quality is { } lossy
                ? heif_encoder_set_lossy_quality(encoder, lossy)
                : heif_encoder_set_lossless(encoder, 1));
            SetParameter(encoder, "chroma", quality is null || hasAllColors ? "444" : "420");
            SetParameter(encoder, "preset", Presets[effort]);
            SetParameter(encoder, "x265:pools", "none");
            SetParameter(encoder, "x265:frame-threads", "1");
            image = Copy(picture);
            Check(heif_image_set_nclx_color_profile(image, coding));
            return Encode(context, image, encoder, coding, picture.Notes);
        }
        finally
        {
            if (image != 0) heif_image_release(image);
            if (encoder != 0) heif_encoder_release(encoder);
            heif_nclx_color_profile_free(coding);
            heif_context_free(context);
        }
    }

    private static byte[] Encode(nint context, nint image, nint encoder, Coding* coding, EmbeddedMetadata notes)
    {
        var profile = notes.Profile ?? Srgb;
        Check(heif_image_set_raw_color_profile(image, "prof", profile, (nuint)profile.Length));
        var options = heif_encoding_options_alloc();
        options->Coding = coding;
        var outcome = heif_context_encode_image(context, image, encoder, options, out var handle);
        heif_encoding_options_free(options);
        Check(outcome);
        try
        {
            if (notes.Exif is { } exif) Check(heif_context_add_exif_metadata(context, handle, exif, exif.Length));
            if (notes.Xmp is { } xmp) Check(heif_context_add_XMP_metadata(context, handle, xmp, xmp.Length));
            return Write(context);
        }
        finally
        {
            heif_image_handle_release(handle);
        }
    }

    private static nint Copy(RawImage picture)
    {
        Check(heif_image_create(
            picture.Width, picture.Height, ColorspaceRgb, picture.HasAlpha ? Rgba : Rgb, out var image));
        Check(heif_image_add_plane(image, ChannelInterleaved, picture.Width, picture.Height, Bits));
        var plane = heif_image_get_plane(image, ChannelInterleaved, out var stride);
        var rowBytes = picture.Width * picture.Channels;
        for (var y = 0; y < picture.Height; y++)
        {
            picture.Pixels.AsSpan(y * rowBytes, rowBytes).CopyTo(new Span<byte>(plane + ((long)y * stride), rowBytes));
        }
        return image;
    }

    private static byte[] Write(nint context)
    {
        using var file = new MemoryStream();
        var handle = GCHandle.Alloc(file);
        try
        {
            var writer = new Writer { Version = 1, Write = &Write };
            Check(heif_context_write(context, &writer, GCHandle.ToIntPtr(handle)));
            return file.ToArray();
        }
        finally
        {
            handle.Free();
        }
    }

    [UnmanagedCallersOnly]
    private static HeifError Write(nint context, byte* bytes, nuint size, nint file)
    {
        ((MemoryStream)GCHandle.FromIntPtr(file).Target!).Write(new ReadOnlySpan<byte>(bytes, (int)size));
        return new HeifError(NoMessage);
    }

    // Errors are ignored because not every encoder supports every parameter.
    private static void SetParameter(nint encoder, string name, string value) =>
        _ = heif_encoder_set_parameter_string(encoder, name, value);

    // The input has already been validated, so any failure is treated as running out of memory.
    private static void Check(HeifError outcome)
    {
        if (outcome.Code == 0) return;
        throw new ImageDecodeException(
            ConversionFailure.KernelOutOfMemory, "HEIC encoding exceeded the memory limit for one image.");
    }

    [LibraryImport(Library)]
    private static partial HeifError heif_context_get_encoder_for_format(nint context, int format, out nint encoder);

    [LibraryImport(Library)]
    private static partial void heif_encoder_release(nint encoder);

    [LibraryImport(Library)]
    private static partial HeifError heif_encoder_set_lossy_quality(nint encoder, int quality);

    [LibraryImport(Library)]
    private static partial HeifError heif_encoder_set_lossless(nint encoder, int isLossless);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial HeifError heif_encoder_set_parameter_string(nint encoder, string name, string value);

    [LibraryImport(Library)]
    private static partial HeifError heif_image_create(
        int width, int height, int colorspace, int chroma, out nint image);

    [LibraryImport(Library)]
    private static partial HeifError heif_image_add_plane(nint image, int channel, int width, int height, int bits);

    [LibraryImport(Library)]
    private static partial byte* heif_image_get_plane(nint image, int channel, out int stride);

    [LibraryImport(Library)]
    private static partial Coding* heif_nclx_color_profile_alloc();

    [LibraryImport(Library)]
    private static partial void heif_nclx_color_profile_free(Coding* coding);

    [LibraryImport(Library)]
    private static partial HeifError heif_image_set_nclx_color_profile(nint image, Coding* coding);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial HeifError heif_image_set_raw_color_profile(
        nint image, string kind, byte[] profile, nuint size);

    [LibraryImport(Library)]
    private static partial Options* heif_encoding_options_alloc();

    [LibraryImport(Library)]
    private static partial void heif_encoding_options_free(Options* options);

    [LibraryImport(Library)]
    private static partial HeifError heif_context_encode_image(
        nint context, nint image, nint encoder, Options* options, out nint handle);

    [LibraryImport(Library)]
    private static partial HeifError heif_context_add_exif_metadata(nint context, nint handle, byte[] exif, int size);

    [LibraryImport(Library)]
    private static partial HeifError heif_context_add_XMP_metadata(nint context, nint handle, byte[] xmp, int size);

    [LibraryImport(Library)]
    private static partial HeifError heif_context_write(nint context, Writer* writer, nint file);

    /// <summary>The leading fields of struct heif_color_profile_nclx.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Coding
    {
        public byte Version;
        public int Primaries;
        public int Transfer;
        public int Matrix;
        public byte IsFullRange;
    }

    /// <summary>The leading fields of struct heif_encoding_options, version 4.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Options
    {
        public byte Version;
        public byte SavesAlpha;
        public byte CropsByGrid;
        public byte SavesBothProfiles;
        public Coding* Coding;
    }

    /// <summary>Struct heif_writer.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Writer
    {
        public int Version;
        public delegate* unmanaged<nint, byte*, nuint, nint, HeifError> Write;
    }
}
