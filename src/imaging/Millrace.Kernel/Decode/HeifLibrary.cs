using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>Bindings for the system's libheif, version 1.13 or later (heif.h).</summary>
internal static unsafe partial class HeifLibrary
{
    public const int ColorspaceRgb = 1;
    public const int ChannelInterleaved = 10;
    public const int Rgb = 10;
    public const int Rgba = 11;
    public const int DeepRgb = 12;
    public const int DeepRgba = 13;

    /// <summary>The error code for a failure of the HEVC decoder.</summary>
    public const int DecoderError = 7;

    /// <summary>The error detail for data that lies beyond the end of the file.</summary>
    public const int EndOfData = 100;

    public const string Library = "libheif.so.1";

    /// <summary>The value of heif_compression_HEVC, which selects the HEVC codec.</summary>
    public const int Hevc = 1;

    /// <summary>Whether an HEVC decoder is available. Set by <see cref="Load"/>.</summary>
    public static bool CanDecode { get; private set; }

    /// <summary>Whether an HEVC encoder is available. Set by <see cref="Load"/>.</summary>
    public static bool CanEncode { get; private set; }

    /// <summary>The library version, such as 1.15.1.</summary>
    public static Version Version
    {
        get
        {
            var number = heif_get_version_number();
            return new((number >> 24) & 0xFF, (number >> 16) & 0xFF, (number >> 8) & 0xFF);
        }
    }

    /// <summary>
    /// Loads libheif, its plugins and their dependencies. Must be called before the sandbox is enabled.
    /// </summary>
    public static void Load()
    {
        if (SystemLibrary.Load(Library) == 0) return;
        SystemLibrary.CheckVersion(Version, oldest: new(1, 13), tooNew: new(2, 0));
        heif_init(0);
        De265Memory.Install();
        CanDecode = heif_have_decoder_for_format(Hevc) != 0;
        CanEncode = heif_have_encoder_for_format(Hevc) != 0;
    }

    /// <summary>The heif_error struct that libheif functions return.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly struct HeifError(nint message)
    {
        public readonly int Code;
        public readonly int Detail;
        public readonly nint Message = message;
    }

    [LibraryImport(Library)]
    private static partial int heif_get_version_number();

    [LibraryImport(Library)]
    private static partial HeifError heif_init(nint parameters);

    [LibraryImport(Library)]
    private static partial int heif_have_decoder_for_format(int format);

    [LibraryImport(Library)]
    private static partial int heif_have_encoder_for_format(int format);

    [LibraryImport(Library)]
    public static partial nint heif_context_alloc();

    [LibraryImport(Library)]
    public static partial void heif_context_free(nint context);

    [LibraryImport(Library)]
    public static partial void heif_context_set_max_decoding_threads(nint context, int threads);

    [LibraryImport(Library)]
    public static partial HeifError heif_context_read_from_memory_without_copy(
        nint context, byte* bytes, nuint size, nint options);

    [LibraryImport(Library)]
    public static partial HeifError heif_context_get_primary_image_handle(nint context, out nint handle);

    [LibraryImport(Library)]
    public static partial int heif_image_handle_get_list_of_auxiliary_image_IDs(
        nint handle, int filter, uint* ids, int count);

    [LibraryImport(Library)]
    public static partial HeifError heif_image_handle_get_auxiliary_image_handle(nint main, uint id, out nint handle);

    [LibraryImport(Library)]
    public static partial HeifError heif_image_handle_get_auxiliary_type(nint handle, out nint type);

    [LibraryImport(Library)]
    public static partial void heif_image_handle_free_auxiliary_types(nint handle, ref nint type);

    [LibraryImport(Library)]
    public static partial void heif_image_handle_release(nint handle);

    [LibraryImport(Library)]
    public static partial int heif_image_handle_get_width(nint handle);

    [LibraryImport(Library)]
    public static partial int heif_image_handle_get_height(nint handle);

    [LibraryImport(Library)]
    public static partial int heif_image_handle_has_alpha_channel(nint handle);

    [LibraryImport(Library)]
    public static partial int heif_image_handle_is_premultiplied_alpha(nint handle);

    [LibraryImport(Library)]
    public static partial int heif_image_handle_get_luma_bits_per_pixel(nint handle);

    [LibraryImport(Library)]
    public static partial nuint heif_image_handle_get_raw_color_profile_size(nint handle);

    [LibraryImport(Library)]
    public static partial HeifError heif_image_handle_get_raw_color_profile(nint handle, byte* profile);

    [LibraryImport(Library)]
    public static partial HeifError heif_image_handle_get_nclx_color_profile(nint handle, NclxProfile** profile);

    [LibraryImport(Library)]
    public static partial HeifError heif_image_get_nclx_color_profile(nint image, NclxProfile** profile);

    [LibraryImport(Library)]
    public static partial void heif_nclx_color_profile_free(NclxProfile* profile);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int heif_image_handle_get_list_of_metadata_block_IDs(
        nint handle, string? kind, out uint id, int count);

    [LibraryImport(Library)]
    public static partial nuint heif_image_handle_get_metadata_size(nint handle, uint id);

    [LibraryImport(Library)]
    public static partial HeifError heif_image_handle_get_metadata(nint handle, uint id, byte* data);

    [LibraryImport(Library)]
    public static partial HeifError heif_decode_image(
        nint handle, out nint image, int colorspace, int chroma, byte* options);

    [LibraryImport(Library)]
    public static partial byte* heif_decoding_options_alloc();

    [LibraryImport(Library)]
    public static partial void heif_decoding_options_free(byte* options);

    [LibraryImport(Library)]
    public static partial void heif_image_release(nint image);

    [LibraryImport(Library)]
    public static partial int heif_image_get_width(nint image, int channel);

    [LibraryImport(Library)]
    public static partial int heif_image_get_height(nint image, int channel);

    [LibraryImport(Library)]
    public static partial int heif_image_get_bits_per_pixel_range(nint image, int channel);

    [LibraryImport(Library)]
    public static partial byte* heif_image_get_plane_readonly(nint image, int channel, out int stride);

    /// <summary>The leading fields of struct heif_color_profile_nclx.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly struct NclxProfile
    {
        public readonly byte Version;
        public readonly int Primaries;
        public readonly int Transfer;
    }
}
