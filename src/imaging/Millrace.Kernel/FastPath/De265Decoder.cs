using System.Runtime.InteropServices;
using Millrace.Imaging.Formats.Heif;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.FastPath;

/// <summary>Decodes HEVC pictures with the system's libde265, version 1.0.11 or later (de265.h).</summary>
internal static unsafe class De265Decoder
{
    private const int SuppressFaultyPictures = 6;
    private const int DisableDeblocking = 7;
    private const int DisableSampleOffsets = 8;

    private static nint Library;

    /// <summary>The library's version, or null if it is not installed. Set by <see cref="Load"/>.</summary>
    public static Version? Version { get; private set; }

    /// <summary>Loads the library if it is installed.</summary>
    /// <exception cref="NotSupportedException">The version is not supported.</exception>
    public static void Load()
    {
        Library = SystemLibrary.Load("libde265.so.0");
        if (Library == 0) return;
        Version = Version.Parse(Marshal.PtrToStringUTF8(((delegate* unmanaged<nint>)Find("de265_get_version"))())!);
        SystemLibrary.CheckVersion(Version, new(1, 0, 11), new(2, 0));
        // Without this call, the library would rebuild its tables for every decoder.
        _ = ((delegate* unmanaged<int>)Find("de265_init"))();
    }

    /// <summary>Decodes a tile. Returns false if it is corrupt, deeper than 8 bits or rejected.</summary>
    /// <param name="skipsFilters">Whether to skip the two filters that smooth the decoded blocks.</param>
    public static bool Decode(HeifTile tile, bool skipsFilters, TileConsumer consumer)
    {
        var incomplete = De265Memory.IncompletePictures;
        return RunDecoder(tile, skipsFilters, consumer) && De265Memory.IncompletePictures == incomplete;
    }

    private static bool RunDecoder(HeifTile tile, bool skipsFilters, TileConsumer consumer)
    {
        var context = ((delegate* unmanaged<nint>)Find("de265_new_decoder"))();
        if (context == 0) return false;
        try
        {
            var set = (delegate* unmanaged<nint, int, int, void>)Find("de265_set_parameter_bool");
            set(context, SuppressFaultyPictures, 1);
            set(context, DisableDeblocking, skipsFilters ? 1 : 0);
            set(context, DisableSampleOffsets, skipsFilters ? 1 : 0);
            return HevcUnits.Read(tile, unit => Push(context, unit)) && Call("de265_flush_data", context) == 0
                && DecodePicture(context) is not 0 and var image && Describe(image) is { } decoded && consumer(decoded);
        }
        finally
        {
            _ = Call("de265_free_decoder", context);
        }
    }

    private static bool Push(nint context, ReadOnlySpan<byte> unit)
    {
        var push = (delegate* unmanaged<nint, byte*, int, long, nint, int>)Find("de265_push_NAL");
        fixed (byte* start = unit) return push(context, start, unit.Length, 0, 0) == 0;
    }

    // Returns the first picture, or 0 after any error or warning.
    private static nint DecodePicture(nint context)
    {
        var decode = (delegate* unmanaged<nint, int*, int>)Find("de265_decode");
        var peek = (delegate* unmanaged<nint, nint>)Find("de265_peek_next_picture");
        var more = 1;
        while (more != 0 && peek(context) == 0)
        {
            if (decode(context, &more) != 0) return 0;
        }
        return Call("de265_get_warning", context) == 0 ? peek(context) : 0;
    }

    private static DecodedTile? Describe(nint image)
    {
        var format = Call("de265_get_chroma_format", image);
        var planes = new (nint, nint)[format == 0 ? 1 : 3];
        for (var i = 0; i < planes.Length; i++)
        {
            if (Call("de265_get_bits_per_pixel", image, i) != 8) return null;
            int stride;
            var start = ((delegate* unmanaged<nint, int, int*, nint>)Find("de265_get_image_plane"))(image, i, &stride);
            planes[i] = (start, stride);
        }
        var color = new CodePoints(
            Call("de265_get_image_colour_primaries", image), Call("de265_get_image_transfer_characteristics", image),
            Call("de265_get_image_matrix_coefficients", image), Call("de265_get_image_full_range_flag", image) != 0);
        return new(
            Call("de265_get_image_width", image, 0), Call("de265_get_image_height", image, 0), format, planes, color);
    }

    private static int Call(string name, nint handle) => ((delegate* unmanaged<nint, int>)Find(name))(handle);

    private static int Call(string name, nint image, int component) =>
        ((delegate* unmanaged<nint, int, int>)Find(name))(image, component);

    private static nint Find(string name) => NativeLibrary.GetExport(Library, name);
}
