using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Kernel.Pixels;
using static Millrace.Kernel.Decode.HeifLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes the primary image of a HEIC with libheif, which joins the tiles, merges the alpha channel, and applies the
/// declared crop, rotation and mirroring. Thumbnails and depth maps are ignored.
/// </summary>
internal static unsafe class HeicDecoder
{
    // The version of heif_decoding_options that added strict_decoding, and the offset of that field.
    private const int StrictSince = 3;
    private const int StrictAt = 41;
    private const int MetadataBytesMax = 4 * 1024 * 1024;
    private const int Unspecified = 2;
    private const int AuxiliaryImagesMax = 32;

    /// <summary>Decodes the primary image.</summary>
    /// <param name="header">The probed header, which limits the number of pixels to decode.</param>
    /// <param name="keepsDamaged">Whether to accept an image with missing blocks.</param>
    public static SourceFile Decode(byte[] bytes, ImageHeader header, bool keepsDamaged)
    {
        var incomplete = De265Memory.IncompletePictures;
        var file = DecodePrimary(bytes, header);
        if (keepsDamaged || De265Memory.IncompletePictures == incomplete) return file;
        file.Dispose();
        throw ImageDecodeException.Damaged("HEIC");
    }

    private static SourceFile DecodePrimary(byte[] bytes, ImageHeader header)
    {
        // libheif transforms the subsampled planes, which is faster, but correct only for even dimensions. Version 1.15
        // cannot mirror more than 8 bits.
        var isOdd = (header.Width | header.Height) % 2 == 1;
        return HeifGeometry.Extract(bytes) is var (geometry, plain)
            && (isOdd || geometry.Crop is not null || geometry.Mirror is not null)
            ? WithPrimary(plain, handle => Decode(handle, plain, header, geometry))
            : WithPrimary(bytes, handle => Decode(handle, bytes, header, new HeifGeometry()));
    }

    /// <summary>Decodes an auxiliary image. Returns null if none has the given type.</summary>
    public static SourceFile? DecodeAuxiliary(byte[] bytes, ImageHeader header, string type) => WithPrimary(
        bytes = HeifRepair.Apply(bytes), primary =>
        {
            var ids = stackalloc uint[AuxiliaryImagesMax];
            var count = heif_image_handle_get_list_of_auxiliary_image_IDs(primary, 0, ids, AuxiliaryImagesMax);
            for (var i = 0; i < count; i++)
            {
                Check(heif_image_handle_get_auxiliary_image_handle(primary, ids[i], out var handle), bytes);
                try
                {
                    if (GetAuxiliaryType(handle) == type) return Decode(handle, bytes, header, new HeifGeometry());
                }
                finally
                {
                    heif_image_handle_release(handle);
                }
            }
            return null;
        });

    private static string? GetAuxiliaryType(nint handle)
    {
        if (heif_image_handle_get_auxiliary_type(handle, out var text).Code != 0) return null;
        var type = Marshal.PtrToStringUTF8(text);
        heif_image_handle_free_auxiliary_types(handle, ref text);
        return type;
    }

    private static T WithPrimary<T>(byte[] bytes, Func<nint, T> use)
    {
        var context = heif_context_alloc();
        nint handle = 0;
        fixed (byte* start = bytes)
        {
            try
            {
                // The calling thread only waits for the others, and decodes the tiles itself if there are none.
                var helpers = HelperThreads.Available;
                heif_context_set_max_decoding_threads(context, helpers > 0 ? helpers + 1 : 0);
                Check(heif_context_read_from_memory_without_copy(context, start, (nuint)bytes.Length, 0), bytes);
                Check(heif_context_get_primary_image_handle(context, out handle), bytes);
                return use(handle);
            }
            finally
            {
                if (handle != 0) heif_image_handle_release(handle);
                heif_context_free(context);
            }
        }
    }

    private static SourceFile Decode(nint handle, byte[] bytes, ImageHeader header, HeifGeometry geometry)
    {
        var pixels = (long)heif_image_handle_get_width(handle) * heif_image_handle_get_height(handle);
        if (pixels <= 0 || pixels > header.PixelsPerFrame) throw ImageDecodeException.Damaged("HEIC");
        var (hasAlpha, isDeep) = (
            heif_image_handle_has_alpha_channel(handle) != 0, heif_image_handle_get_luma_bits_per_pixel(handle) > 8);
        var chroma = (isDeep ? DeepRgb : Rgb) + (hasAlpha ? 1 : 0);
        var options = heif_decoding_options_alloc();
        if (options[0] >= StrictSince) options[StrictAt] = 1;
        var outcome = heif_decode_image(handle, out var image, ColorspaceRgb, chroma, options);
        heif_decoding_options_free(options);
        Check(outcome, bytes);
        try
        {
            return HasDeclaredSize(image, handle)
                ? Write(handle, image, hasAlpha ? 4 : 3, isDeep, geometry)
                : throw ImageDecodeException.Damaged("HEIC");
        }
        finally
        {
            heif_image_release(image);
        }
    }

    // Older libheif versions return the encoded size even if it differs from the declared size.
    private static bool HasDeclaredSize(nint image, nint handle) =>
        heif_image_get_width(image, ChannelInterleaved) == heif_image_handle_get_width(handle)
        && heif_image_get_height(image, ChannelInterleaved) == heif_image_handle_get_height(handle);

    private static SourceFile Write(nint handle, nint image, int channels, bool isDeep, HeifGeometry geometry)
    {
        var notes = ReadMetadata(handle, image);
        var isPremultiplied = channels == 4 && heif_image_handle_is_premultiplied_alpha(handle) != 0;
        var width = heif_image_get_width(image, ChannelInterleaved);
        var height = heif_image_get_height(image, ChannelInterleaved);
        var plane = heif_image_get_plane_readonly(image, ChannelInterleaved, out var stride);
        var length = checked(stride * height);
        var grid = new PixelGrid(width, height, 0, channels * (isDeep ? 2 : 1), stride).Apply(geometry);
        var bits = heif_image_get_bits_per_pixel_range(image, ChannelInterleaved);
        return SourceFile.FromRows(grid.Width, grid.Height, channels, isDeep ? 16 : 8, notes, (y, row) =>
        {
            grid.CopyRow(new(plane, length), y, row);
            if (isDeep) Widen(row, bits);
            if (isPremultiplied) Unpremultiply(row, isDeep ? 2 : 1);
        });
    }

    // Scales 10-bit or 12-bit samples, which are stored in the low bits, to the full 16-bit range.
    private static void Widen(Span<byte> row, int bits)
    {
        if (bits is < 9 or > 15) return;
        for (var i = 0; i + 1 < row.Length; i += 2)
        {
            var value = BinaryPrimitives.ReadUInt16BigEndian(row[i..]);
            BinaryPrimitives.WriteUInt16BigEndian(
                row[i..], (ushort)((value << (16 - bits)) | (value >> ((2 * bits) - 16))));
        }
    }

    private static void Unpremultiply(Span<byte> row, int sampleBytes)
    {
        var max = sampleBytes == 1 ? byte.MaxValue : ushort.MaxValue;
        for (; !row.IsEmpty; row = row[(4 * sampleBytes)..])
        {
            var alpha = Read(row.Slice(3 * sampleBytes, sampleBytes));
            for (var i = 0; i < 3 && alpha > 0; i++)
            {
                var sample = row.Slice(i * sampleBytes, sampleBytes);
                var straight = Math.Min(max, ((Read(sample) * max) + (alpha / 2)) / alpha);
                (sample[0], sample[^1]) = ((byte)(straight >> 8), (byte)straight);
            }
        }

        static long Read(Span<byte> sample) => sample is [var high, var low] ? (high << 8) | low : sample[0];
    }

    private static EmbeddedMetadata ReadMetadata(nint handle, nint image)
    {
        var profile = ReadProfile(handle);
        return new EmbeddedMetadata
        {
            Profile = profile,
            Coding = profile is null ? ReadCodePoints(handle, image) : null,
            Exif = BoxedExif.Read(ReadMetadataBlock(handle, "Exif")),
            Xmp = ReadMetadataBlock(handle, "mime"),
        };
    }

    private static byte[]? ReadProfile(nint handle)
    {
        var size = heif_image_handle_get_raw_color_profile_size(handle);
        if (size is 0 or > MetadataBytesMax) return null;
        var profile = new byte[size];
        fixed (byte* start = profile)
        {
            return heif_image_handle_get_raw_color_profile(handle, start).Code == 0 ? profile : null;
        }
    }

    // If the container has no color information, use the information in the HEVC bitstream.
    private static (byte Primaries, byte Transfer)? ReadCodePoints(nint handle, nint image)
    {
        NclxProfile* found = null;
        if (heif_image_handle_get_nclx_color_profile(handle, &found).Code != 0)
            _ = heif_image_get_nclx_color_profile(image, &found);
        if (found is null) return null;
        var (primaries, transfer) = (found->Primaries, found->Transfer);
        heif_nclx_color_profile_free(found);
        return primaries is > 0 and <= byte.MaxValue and not Unspecified && transfer is > 0 and <= byte.MaxValue
            ? ((byte)primaries, (byte)transfer)
            : null;
    }

    private static byte[]? ReadMetadataBlock(nint handle, string kind)
    {
        if (heif_image_handle_get_list_of_metadata_block_IDs(handle, kind, out var id, 1) < 1) return null;
        var size = heif_image_handle_get_metadata_size(handle, id);
        if (size is 0 or > MetadataBytesMax) return null;
        var data = new byte[size];
        fixed (byte* start = data)
        {
            return heif_image_handle_get_metadata(handle, id, start).Code == 0 ? data : null;
        }
    }

    // Corrupt pixel data fails in the HEVC decoder. Other errors in a complete file concern its structure, which older
    // versions of libheif often do not understand.
    private static void Check(HeifError outcome, byte[] bytes)
    {
        if (outcome.Code == 0) return;
        throw outcome.Code == DecoderError || outcome.Detail == EndOfData || !HeifItems.IsComplete(bytes)
            ? ImageDecodeException.Damaged("HEIC")
            : ImageDecodeException.RejectedByLibrary("HEIC", $"libheif {HeifLibrary.Version}");
    }
}
