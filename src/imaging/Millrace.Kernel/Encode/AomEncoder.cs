using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Encode;

/// <summary>Encodes an AV1 still picture with the system's libaom, version 3.3 or later (aom_encoder.h).</summary>
internal static unsafe class AomEncoder
{
    // The structures have up to 904 bytes, depending on the version. The fields used here have not moved.
    private const int StructureWords = 256;

    private const uint AllIntra = 2;
    private const int ConstantQuality = 3;
    private const int SetColorRange = 52;
    private const int SetSkipFilters = 157;
    private const int Planar420 = 0x102;
    private const int Planar444 = 0x106;
    private const int AbiMismatch = 3;

    // The library rejects callers whose ABI number differs from its own, although every 3.x has these structures.
    private const int AbiFirst = 25;
    private const int AbiLast = 45;

    private static readonly Version SkipFiltersSince = new(3, 6);
    private static readonly Version ImageTuningSince = new(3, 13);

    // Without the tuning, graphics reach the score of photographs at a level that is this much coarser.
    private const int GraphicLevels = 11;
    private const int LevelMax = 63;

    // The quantizer levels at which a quality has the same SSIMULACRA 2 score as with the encoder in libvips. Without
    // the tuning, quality 50 has the score of sharp's default, and qualities above the table need more bytes than they
    // do with libvips.
    private static readonly (int Quality, int Level)[] TunedLevels =
        [(1, 63), (30, 51), (50, 36), (63, 27), (80, 15), (100, 1)];

    private static readonly (int Quality, int Level)[] UntunedLevels =
        [(1, 63), (30, 45), (50, 27), (64, 20), (75, 11)];

    private static nint Library;

    /// <summary>The library's version, or null if it is not installed. Set by <see cref="Load"/>.</summary>
    public static Version? Version { get; private set; }

    /// <summary>Loads the library if it is installed.</summary>
    /// <exception cref="NotSupportedException">The version is not supported.</exception>
    public static void Load()
    {
        Library = SystemLibrary.Load("libaom.so.3");
        if (Library == 0) return;
        var number = ((delegate* unmanaged<int>)Find("aom_codec_version"))();
        Version = new(number >> 16, (number >> 8) & 0xFF, number & 0xFF);
        SystemLibrary.CheckVersion(Version, new(3, 3), new(4, 0));
    }

    /// <summary>Whether the installed version has the tuning for still images.</summary>
    public static bool HasTuning => Version >= ImageTuningSince;

    /// <summary>The highest quality that the installed version encodes well.</summary>
    public static int QualityMax => (HasTuning ? TunedLevels : UntunedLevels)[^1].Quality;

    /// <summary>Returns the AV1 data, or null if the library fails.</summary>
    /// <param name="isGraphic">Whether the image consists of text and flat colors.</param>
    public static byte[]? Encode(PlanarImage image, int quality, int effort, bool isGraphic)
    {
        var context = stackalloc long[StructureWords];
        if (!Initialize(context, image)) return null;
        try
        {
            foreach (var (name, value) in GetOptions(quality, effort, isGraphic))
            {
                if (!SetOption(context, name, value)) return null;
            }
            if (!Enable(context, SetColorRange)) return null;
            // The encoder filters its own copy of a frame only to predict the next one. The file stays the same.
            if (Version >= SkipFiltersSince && !Enable(context, SetSkipFilters)) return null;
            return Send(context, image) ? Receive(context) : null;
        }
        finally
        {
            _ = ((delegate* unmanaged<long*, int>)Find("aom_codec_destroy"))(context);
        }
    }

    // Newer versions have a tuning for still images. For older ones, these options come closest to it.
    private static (string Name, object Value)[] GetOptions(int quality, int effort, bool isGraphic)
    {
        (string, object)[] common =
        [
            ("cpu-used", EncodingDefaults.EffortMax - effort), ("color-primaries", AvifWriter.Primaries),
            ("transfer-characteristics", AvifWriter.Transfer), ("matrix-coefficients", AvifWriter.Matrix),
            .. isGraphic ? [("tune-content", "screen"), ("enable-palette", 1)] : Array.Empty<(string, object)>(),
        ];
        if (HasTuning) return [("tune", "iq"), .. common, ("cq-level", GetLevel(TunedLevels, quality))];
        // Steep matrices save bytes at a low quality. At a higher one, they only add blocks and blur.
        var flatness = Math.Clamp((quality - 30) / 5, 0, 4);
        return
        [
            .. common, ("enable-qm", 1), ("qm-min", 2 + flatness), ("qm-max", 10 + (flatness / 2)),
            ("enable-chroma-deltaq", 1), ("sharpness", 7),
            ("cq-level", Math.Min(LevelMax, GetLevel(UntunedLevels, quality) + (isGraphic ? GraphicLevels : 0))),
        ];
    }

    private static int GetLevel((int Quality, int Level)[] points, int quality)
    {
        var next = Array.FindIndex(points, 1, point => point.Quality >= quality);
        var (low, high) = (points[next - 1], points[next]);
        var share = (double)(quality - low.Quality) / (high.Quality - low.Quality);
        return (int)Math.Round(low.Level + ((high.Level - low.Level) * share));
    }

    private static bool Initialize(long* context, PlanarImage image)
    {
        var memory = stackalloc long[StructureWords];
        var settings = (Settings*)memory;
        var codec = ((delegate* unmanaged<nint>)Find("aom_codec_av1_cx"))();
        var getDefaults = (delegate* unmanaged<nint, Settings*, uint, int>)Find("aom_codec_enc_config_default");
        if (getDefaults(codec, settings, AllIntra) != 0) return false;
        (settings->Width, settings->Height, settings->Profile) =
            (image.Width, image.Height, HasFullChroma(image) ? 1 : 0);
        settings->IsGray = image.IsGray ? 1 : 0;
        (settings->Threads, settings->Frames, settings->Lookahead, settings->RateMode) = (1, 1, 0, ConstantQuality);
        var initialize = (delegate* unmanaged<long*, nint, Settings*, long, int, int>)Find("aom_codec_enc_init_ver");
        var outcome = AbiMismatch;
        for (var abi = AbiFirst; abi <= AbiLast && outcome == AbiMismatch; abi++)
            outcome = initialize(context, codec, settings, 0, abi);
        return outcome == 0;
    }

    // The function is variadic, but Linux passes integers to it in the same registers on x64 and ARM64.
    private static bool Enable(long* context, int control) =>
        ((delegate* unmanaged<long*, int, int, int>)Find("aom_codec_control"))(context, control, 1) == 0;

    private static bool SetOption(long* context, string name, object value)
    {
        var set = (delegate* unmanaged<long*, byte*, byte*, int>)Find("aom_codec_set_option");
        fixed (byte* key = Encoding.ASCII.GetBytes(name + '\0'))
        fixed (byte* text = Encoding.ASCII.GetBytes(Convert.ToString(value, CultureInfo.InvariantCulture) + '\0'))
        {
            return set(context, key, text) == 0;
        }
    }

    private static bool Send(long* context, PlanarImage image)
    {
        var memory = stackalloc long[StructureWords];
        var picture = (Picture*)memory;
        var wrap = (delegate* unmanaged<Picture*, int, int, int, int, byte*, nint>)Find("aom_img_wrap");
        var encode = (delegate* unmanaged<long*, Picture*, long, ulong, long, int>)Find("aom_codec_encode");
        // A monochrome picture has the layout of 4:2:0, and its chroma samples are ignored.
        var planes = image.IsGray ? [image.Planes[0], image.Planes[0], image.Planes[0]] : image.Planes;
        foreach (var plane in planes) plane.RepeatEdges();
        fixed (byte* y = planes[0].RowAt(0), cb = planes[1].RowAt(0), cr = planes[2].RowAt(0))
        {
            if (wrap(picture, HasFullChroma(image) ? Planar444 : Planar420, image.Width, image.Height, 1, y) == 0)
                return false;
            (picture->Cb, picture->Cr, picture->IsFullRange) = ((nint)cb, (nint)cr, 1);
            (picture->YStride, picture->CbStride, picture->CrStride) =
                (planes[0].Stride, planes[1].Stride, planes[2].Stride);
            return encode(context, picture, 0, 1, 0) == 0;
        }
    }

    // Without lookahead, the frame is complete after one call.
    private static byte[]? Receive(long* context)
    {
        var next = (delegate* unmanaged<long*, nint*, Packet*>)Find("aom_codec_get_cx_data");
        nint iterator = 0;
        for (var packet = next(context, &iterator); packet is not null; packet = next(context, &iterator))
        {
            if (packet->Kind == 0) return new ReadOnlySpan<byte>((void*)packet->Data, (int)packet->Length).ToArray();
        }
        return null;
    }

    private static bool HasFullChroma(PlanarImage image) => image is { Sampling: 1, IsGray: false };

    private static nint Find(string name) => NativeLibrary.GetExport(Library, name);

    [StructLayout(LayoutKind.Explicit)]
    private struct Settings
    {
        [FieldOffset(4)] public int Threads;
        [FieldOffset(8)] public int Profile;
        [FieldOffset(12)] public int Width;
        [FieldOffset(16)] public int Height;
        [FieldOffset(20)] public int Frames;
        [FieldOffset(56)] public int Lookahead;
        [FieldOffset(96)] public int RateMode;
        [FieldOffset(208)] public int IsGray;
    }

    [StructLayout(LayoutKind.Explicit)]
    private struct Picture
    {
        [FieldOffset(24)] public int IsFullRange;
        [FieldOffset(72)] public nint Cb;
        [FieldOffset(80)] public nint Cr;
        [FieldOffset(88)] public int YStride;
        [FieldOffset(92)] public int CbStride;
        [FieldOffset(96)] public int CrStride;
    }

    [StructLayout(LayoutKind.Explicit)]
    private struct Packet
    {
        [FieldOffset(0)] public int Kind;
        [FieldOffset(8)] public nint Data;
        [FieldOffset(16)] public nint Length;
    }
}
