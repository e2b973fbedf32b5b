using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Decode.JxlLibrary;

namespace Millrace.Kernel.Encode;

/// <summary>Encodes JPEG XL on a single thread with the system's libjxl, version 0.7 or later (jxl/encode.h).</summary>
/// <remarks>
/// It must run once before the sandbox is enabled, because libjxl inspects the processor on first use.
/// </remarks>
internal static unsafe partial class JxlEncoder
{
    private const int NeedOutput = 2;
    private const int EffortOption = 0;
    private const int BitsOfChannel = 8;
    private const int OutputBytes = 64 * 1024;

    // The buffer size for JxlColorEncoding in eight-byte units, larger than the struct in any libjxl version.
    private const int ColorFields = 64;

    /// <summary>Encodes a grayscale or RGB image, with or without alpha.</summary>
    /// <param name="distance">The Butteraugli distance from 0 to 25, where 0 is lossless.</param>
    /// <param name="effort">The compression effort, 1 to 9.</param>
    public static byte[] Encode(RawImage picture, double distance, int effort)
    {
        var encoder = JxlEncoderCreate(0);
        try
        {
            SetImageInfo(encoder, picture, isLossless: distance == 0);
            AddMetadata(encoder, picture.Notes);
            var settings = JxlEncoderFrameSettingsCreate(encoder, 0);
            Check(JxlEncoderFrameSettingsSetOption(settings, EffortOption, effort));
            Check(distance == 0
                ? JxlEncoderSetFrameLossless(settings, 1)
                : JxlEncoderSetFrameDistance(settings, (float)distance));
            var format = new PixelFormat(picture.Channels, isDeep: false);
            fixed (byte* pixels = picture.Pixels)
            {
                Check(JxlEncoderAddImageFrame(settings, format, pixels, (nuint)picture.Pixels.Length));
                JxlEncoderCloseInput(encoder);
                return Write(encoder);
            }
        }
        finally
        {
            JxlEncoderDestroy(encoder);
        }
    }

    private static void SetImageInfo(nint encoder, RawImage picture, bool isLossless)
    {
        var information = stackalloc int[InfoFields];
        JxlEncoderInitBasicInfo(information);
        information[Width] = picture.Width;
        information[Height] = picture.Height;
        information[Bits] = BitsOfChannel;
        information[KeepsProfile] = isLossless ? 1 : 0;
        information[ColorChannels] = picture.Channels < 3 ? 1 : 3;
        information[ExtraChannels] = picture.HasAlpha ? 1 : 0;
        information[AlphaBits] = picture.HasAlpha ? BitsOfChannel : 0;
        Check(JxlEncoderSetBasicInfo(encoder, information));
        if (picture.Notes.Profile is { } profile)
        {
            Check(JxlEncoderSetICCProfile(encoder, profile, (nuint)profile.Length));
            return;
        }
        var colors = stackalloc long[ColorFields];
        JxlColorEncodingSetToSRGB(colors, picture.Channels < 3 ? 1 : 0);
        Check(JxlEncoderSetColorEncoding(encoder, colors));
    }

    private static void AddMetadata(nint encoder, EmbeddedMetadata notes)
    {
        if (notes is { Exif: null, Xmp: null }) return;
        Check(JxlEncoderUseBoxes(encoder));
        // The Exif box starts with the offset of the TIFF header, which is zero.
        if (notes.Exif is { } exif) Add(encoder, "Exif"u8, [0, 0, 0, 0, .. exif]);
        if (notes.Xmp is { } xmp) Add(encoder, "xml "u8, xmp);
    }

    private static void Add(nint encoder, ReadOnlySpan<byte> kind, byte[] content)
    {
        fixed (byte* start = kind)
        {
            Check(JxlEncoderAddBox(encoder, start, content, (nuint)content.Length, 0));
        }
    }

    private static byte[] Write(nint encoder)
    {
        using var file = new MemoryStream();
        var output = new byte[OutputBytes];
        fixed (byte* start = output)
        {
            int status;
            do
            {
                var (next, left) = ((nint)start, (nuint)OutputBytes);
                status = JxlEncoderProcessOutput(encoder, ref next, ref left);
                file.Write(output, 0, OutputBytes - (int)left);
            }
            while (status == NeedOutput);
            Check(status);
        }
        return file.ToArray();
    }

    // The input has already been validated, so any failure is treated as running out of memory.
    private static void Check(int status)
    {
        if (status == Success) return;
        throw new ImageDecodeException(
            ConversionFailure.KernelOutOfMemory, "JPEG XL encoding exceeded the memory limit for one image.");
    }

    [LibraryImport(Library)]
    private static partial nint JxlEncoderCreate(nint memory);

    [LibraryImport(Library)]
    private static partial void JxlEncoderDestroy(nint encoder);

    [LibraryImport(Library)]
    private static partial void JxlEncoderInitBasicInfo(int* information);

    [LibraryImport(Library)]
    private static partial int JxlEncoderSetBasicInfo(nint encoder, int* information);

    [LibraryImport(Library)]
    private static partial void JxlColorEncodingSetToSRGB(long* colors, int isGray);

    [LibraryImport(Library)]
    private static partial int JxlEncoderSetColorEncoding(nint encoder, long* colors);

    [LibraryImport(Library)]
    private static partial int JxlEncoderSetICCProfile(nint encoder, byte[] profile, nuint size);

    [LibraryImport(Library)]
    private static partial int JxlEncoderUseBoxes(nint encoder);

    [LibraryImport(Library)]
    private static partial int JxlEncoderAddBox(nint encoder, byte* kind, byte[] content, nuint size, int isPacked);

    [LibraryImport(Library)]
    private static partial nint JxlEncoderFrameSettingsCreate(nint encoder, nint source);

    [LibraryImport(Library)]
    private static partial int JxlEncoderFrameSettingsSetOption(nint settings, int option, long value);

    [LibraryImport(Library)]
    private static partial int JxlEncoderSetFrameLossless(nint settings, int isLossless);

    [LibraryImport(Library)]
    private static partial int JxlEncoderSetFrameDistance(nint settings, float distance);

    [LibraryImport(Library)]
    private static partial int JxlEncoderAddImageFrame(
        nint settings, in PixelFormat format, byte* pixels, nuint size);

    [LibraryImport(Library)]
    private static partial void JxlEncoderCloseInput(nint encoder);

    [LibraryImport(Library)]
    private static partial int JxlEncoderProcessOutput(nint encoder, ref nint next, ref nuint left);
}
