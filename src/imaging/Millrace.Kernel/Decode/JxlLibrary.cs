using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>Bindings for the system's libjxl, version 0.7 or later (jxl/decode.h).</summary>
internal static unsafe partial class JxlLibrary
{
    public const int Success = 0;
    public const int NeedMoreInput = 2;
    public const int NeedImageBuffer = 5;
    public const int BasicInfo = 0x40;
    public const int ColorEncoding = 0x100;
    public const int FrameHeader = 0x400;
    public const int FullImage = 0x1000;
    public const int ProfileOfPixels = 1;

    // The buffer size for JxlBasicInfo and the indices of its fields, in four-byte units. The buffer is larger than the
    // struct in any libjxl version.
    public const int InfoFields = 128;
    public const int Width = 1;
    public const int Height = 2;
    public const int Bits = 3;
    public const int KeepsProfile = 9;
    public const int ColorChannels = 13;
    public const int ExtraChannels = 14;
    public const int AlphaBits = 15;
    public const int Ticks = 20;
    public const int SecondsOfTicks = 21;
    public const int Plays = 22;

    public const string Library = "libjxl";

    // A function that was added in libjxl 0.7, used to detect encoder support.
    private const string EncoderCall = "JxlEncoderSetFrameDistance";
    private const int OldestMinorVersion = 7;
    private const int NewestMinorVersion = 20;
    private const int ProfileWithoutFormat = 9_000;
    private const int OriginalProfile = 0;
    private const int Pq = 16;
    private const int Hlg = 18;
    private const int P3 = 11;
    private const int ScreenWhite = 1;

    private static nint Loaded;

    /// <summary>Whether libjxl is installed. Set by <see cref="Load"/>.</summary>
    public static bool IsInstalled => Loaded != 0;

    /// <summary>Whether the installed version supports encoding.</summary>
    public static bool CanEncode => IsInstalled && NativeLibrary.TryGetExport(Loaded, EncoderCall, out _);

    /// <summary>The library version, such as 0.7.0.</summary>
    public static Version Version
    {
        get
        {
            var version = (int)JxlDecoderVersion();
            return new(version / 1_000_000, version / 1_000 % 1_000, version % 1_000);
        }
    }

    /// <summary>Loads the newest installed version. Must be called before the sandbox is enabled.</summary>
    public static void Load()
    {
        var supported = Enumerable.Range(OldestMinorVersion, NewestMinorVersion - OldestMinorVersion + 1).Reverse();
        // The unsupported versions are loaded only so that the operator learns why they are not used.
        Loaded = SystemLibrary.Load(
            [.. supported.Select(minor => $"libjxl.so.0.{minor}"), "libjxl.so.1", "libjxl.so.0.6"]);
        if (!IsInstalled) return;
        SystemLibrary.Bind(Library, Loaded);
        SystemLibrary.CheckVersion(Version, oldest: new(0, OldestMinorVersion), tooNew: new(1, 0));
    }

    /// <summary>
    /// Returns the ICC profile of the decoded pixels. libjxl 0.9 removed an unused parameter from these functions.
    /// </summary>
    public static byte[]? ReadIccProfile(nint decoder, int bytesMax)
    {
        var isNewer = JxlDecoderVersion() >= ProfileWithoutFormat;
        nuint size;
        var status = isNewer
            ? JxlDecoderGetICCProfileSize(decoder, ProfileOfPixels, &size)
            : JxlDecoderGetICCProfileSizeBefore9(decoder, 0, ProfileOfPixels, &size);
        if (status != Success || size == 0 || size > (nuint)bytesMax) return null;
        var profile = new byte[size];
        fixed (byte* start = profile)
        {
            status = isNewer
                ? JxlDecoderGetColorAsICCProfile(decoder, ProfileOfPixels, start, size)
                : JxlDecoderGetColorAsICCProfileBefore9(decoder, 0, ProfileOfPixels, start, size);
        }
        return status == Success ? profile : null;
    }

    /// <summary>
    /// Returns the ITU-T H.273 code points of an HDR image, or null for other images. ICC profiles are not used for HDR
    /// because readers interpret them inconsistently.
    /// </summary>
    public static (byte Primaries, byte Transfer)? ReadHdrCodePoints(nint decoder)
    {
        var colors = default(Colors);
        if (!TryReadColors(decoder, ProfileOfPixels, &colors) || colors.Transfer is not (Pq or Hlg)) return null;
        // Code 11 is DCI-P3 with the cinema white point. With the D65 white point, the code is 12 (Display P3).
        var isScreenP3 = colors is { Primaries: P3, White: ScreenWhite };
        return ((byte)(isScreenP3 ? P3 + 1 : colors.Primaries), (byte)colors.Transfer);
    }

    /// <summary>
    /// Requests sRGB pixels if a lossy image has an ICC profile. libjxl cannot convert to such a profile by itself, and
    /// would return linear light, for which 8 bits are too few.
    /// </summary>
    public static void PreferSrgbToProfile(nint decoder, bool isGray)
    {
        var colors = default(Colors);
        if (TryReadColors(decoder, OriginalProfile, &colors)) return;
        // These are the codes of sRGB, with the relative rendering intent.
        colors = new() { Space = isGray ? 1 : 0, White = ScreenWhite, Primaries = 1, Transfer = 13, Intent = 1 };
        _ = JxlDecoderSetPreferredColorProfile(decoder, &colors);
    }

    // Returns false if only an ICC profile describes the colors.
    private static bool TryReadColors(nint decoder, int target, Colors* colors) =>
        Success == (JxlDecoderVersion() >= ProfileWithoutFormat
            ? JxlDecoderGetColorAsEncodedProfile(decoder, target, colors)
            : JxlDecoderGetColorAsEncodedProfileBefore9(decoder, 0, target, colors));

    [LibraryImport(Library)]
    private static partial uint JxlDecoderVersion();

    [LibraryImport(Library)]
    public static partial nint JxlDecoderCreate(nint memory);

    [LibraryImport(Library)]
    public static partial void JxlDecoderDestroy(nint decoder);

    [LibraryImport(Library)]
    public static partial int JxlDecoderSubscribeEvents(nint decoder, int events);

    [LibraryImport(Library)]
    public static partial int JxlDecoderSetInput(nint decoder, byte* bytes, nuint size);

    [LibraryImport(Library)]
    public static partial int JxlDecoderSetUnpremultiplyAlpha(nint decoder, int isEnabled);

    [LibraryImport(Library)]
    private static partial int JxlDecoderSetPreferredColorProfile(nint decoder, Colors* colors);

    [LibraryImport(Library)]
    public static partial int JxlDecoderGetExtraChannelInfo(nint decoder, nuint index, int* information);

    [LibraryImport(Library)]
    public static partial int JxlDecoderSetExtraChannelBuffer(
        nint decoder, in PixelFormat format, void* buffer, nuint size, int index);

    [LibraryImport(Library)]
    public static partial int JxlDecoderProcessInput(nint decoder);

    [LibraryImport(Library)]
    public static partial int JxlDecoderGetBasicInfo(nint decoder, [Out] int[] information);

    /// <summary>The first field of JxlFrameHeader is the duration in ticks.</summary>
    [LibraryImport(Library)]
    public static partial int JxlDecoderGetFrameHeader(nint decoder, uint* header);

    [LibraryImport(Library)]
    public static partial int JxlDecoderImageOutBufferSize(nint decoder, in PixelFormat format, out nuint size);

    [LibraryImport(Library)]
    public static partial int JxlDecoderSetImageOutBuffer(
        nint decoder, in PixelFormat format, void* buffer, nuint size);

    [LibraryImport(Library)]
    private static partial int JxlDecoderGetICCProfileSize(nint decoder, int target, nuint* size);

    [LibraryImport(Library, EntryPoint = "JxlDecoderGetICCProfileSize")]
    private static partial int JxlDecoderGetICCProfileSizeBefore9(nint decoder, nint format, int target, nuint* size);

    [LibraryImport(Library)]
    private static partial int JxlDecoderGetColorAsICCProfile(nint decoder, int target, byte* profile, nuint size);

    [LibraryImport(Library, EntryPoint = "JxlDecoderGetColorAsICCProfile")]
    private static partial int JxlDecoderGetColorAsICCProfileBefore9(
        nint decoder, nint format, int target, byte* profile, nuint size);

    [LibraryImport(Library)]
    private static partial int JxlDecoderGetColorAsEncodedProfile(nint decoder, int target, Colors* colors);

    [LibraryImport(Library, EntryPoint = "JxlDecoderGetColorAsEncodedProfile")]
    private static partial int JxlDecoderGetColorAsEncodedProfileBefore9(
        nint decoder, nint format, int target, Colors* colors);

    /// <summary>The fields of JxlColorEncoding that are used.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Colors
    {
        [FieldOffset(0)] public int Space;
        [FieldOffset(4)] public int White;
        [FieldOffset(24)] public int Primaries;
        [FieldOffset(80)] public int Transfer;
        [FieldOffset(96)] public int Intent;
    }

    /// <summary>JxlPixelFormat.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly struct PixelFormat(int channels, bool isDeep)
    {
        private const int Byte = 2;
        private const int Short = 3;
        private const int BigEndian = 2;

        public readonly int Channels = channels;
        public readonly int Type = isDeep ? Short : Byte;
        public readonly int Order = BigEndian;
        public readonly nuint Align;
    }
}
