using System.Runtime.InteropServices;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Video;

/// <summary>Bindings for the system's FFmpeg libraries, versions 5.1 to 9.</summary>
internal static unsafe partial class FFmpegLibrary
{
    /// <summary>The result of a decoder that needs more input (EAGAIN).</summary>
    public const int TryAgain = -11;

    public const int EndOfFile = -0x20464F45;

    private const string Format = "avformat";
    private const string Codec = "avcodec";
    private const string Util = "avutil";
    private const string Scale = "swscale";

    /// <summary>The version of libavformat, or null if it is not installed. Set by <see cref="Load"/>.</summary>
    public static Version? Version { get; private set; }

    /// <summary>Loads the libraries if they are installed. Must be called before the sandbox is enabled.</summary>
    /// <exception cref="NotSupportedException">The version is not supported.</exception>
    public static void Load()
    {
        // The unsupported versions are loaded only so that the operator learns why they are not used.
        int[] majors = [63, 62, 61, 60, 59, 64, 58];
        var library = SystemLibrary.Load(majors.Select(major => $"libavformat.so.{major}"));
        if (library == 0) return;
        SystemLibrary.Bind(Format, library);
        var number = avformat_version();
        var version = new Version(number >> 16, (number >> 8) & 0xFF, number & 0xFF);
        SystemLibrary.CheckVersion(version, oldest: new(59, 27), tooNew: new(64, 0));
        // The major versions of the libraries advance together. The first two are dependencies of libavformat.
        SystemLibrary.Bind(Codec, library);
        SystemLibrary.Bind(Util, library);
        SystemLibrary.Bind(Scale, NativeLibrary.Load($"libswscale.so.{version.Major - 53}"));
        av_log_set_level(-8);
        Version = version;
    }

    [LibraryImport(Format)]
    public static partial nint avio_alloc_context(
        nint buffer, int size, int isWritable, nint state, delegate* unmanaged<nint, byte*, int, int> read, nint write,
        delegate* unmanaged<nint, long, int, long> seek);

    [LibraryImport(Format)]
    public static partial void avio_context_free(ref nint stream);

    [LibraryImport(Format)]
    public static partial nint avformat_alloc_context();

    [LibraryImport(Format, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint av_find_input_format(string name);

    [LibraryImport(Format, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int avformat_open_input(ref nint context, string url, nint format, ref nint options);

    [LibraryImport(Format)]
    public static partial void avformat_close_input(ref nint context);

    [LibraryImport(Format)]
    public static partial int av_seek_frame(nint context, int stream, long time, int flags);

    [LibraryImport(Format)]
    public static partial int av_read_frame(nint context, Packet* packet);

    [LibraryImport(Format)]
    public static partial Rational av_guess_sample_aspect_ratio(nint context, nint stream, Frame* frame);

    [LibraryImport(Codec)]
    public static partial nint avcodec_get_name(int id);

    [LibraryImport(Codec, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint avcodec_find_decoder_by_name(string name);

    [LibraryImport(Codec)]
    public static partial nint avcodec_alloc_context3(nint codec);

    [LibraryImport(Codec)]
    public static partial void avcodec_free_context(ref nint context);

    [LibraryImport(Codec)]
    public static partial int avcodec_parameters_to_context(nint context, nint parameters);

    [LibraryImport(Codec)]
    public static partial int avcodec_open2(nint context, nint codec, nint options);

    [LibraryImport(Codec)]
    public static partial int avcodec_send_packet(nint context, Packet* packet);

    [LibraryImport(Codec)]
    public static partial int avcodec_receive_frame(nint context, Frame* frame);

    [LibraryImport(Codec)]
    public static partial Packet* av_packet_alloc();

    [LibraryImport(Codec)]
    public static partial void av_packet_unref(Packet* packet);

    [LibraryImport(Codec)]
    public static partial void av_packet_free(ref Packet* packet);

    [LibraryImport(Util)]
    public static partial Frame* av_frame_alloc();

    [LibraryImport(Util)]
    public static partial void av_frame_free(ref Frame* frame);

    [LibraryImport(Util)]
    public static partial nint av_malloc(nuint size);

    [LibraryImport(Util)]
    public static partial void av_free(nint memory);

    [LibraryImport(Util, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int av_opt_set(nint context, string name, string value, int flags);

    [LibraryImport(Util, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int av_opt_get_int(nint context, string name, int flags, out long value);

    [LibraryImport(Util)]
    public static partial nint av_pix_fmt_desc_get(int format);

    [LibraryImport(Util, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int av_dict_set(ref nint dictionary, string key, string value, int flags);

    [LibraryImport(Util)]
    public static partial void av_dict_free(ref nint dictionary);

    /// <summary>Returns the next entry, which consists of pointers to its key and its value, or null.</summary>
    [LibraryImport(Util, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint* av_dict_get(nint dictionary, string key, nint* previous, int flags);

    [LibraryImport(Util)]
    public static partial nint av_get_media_type_string(int type);

    [LibraryImport(Util)]
    public static partial int av_channel_layout_describe(int* layout, byte* text, nuint size);

    [LibraryImport(Util)]
    public static partial void av_channel_layout_default(int* layout, int channels);

    [LibraryImport(Scale)]
    public static partial nint sws_getContext(
        int width, int height, int format, int newWidth, int newHeight, int newFormat, int flags, nint filter,
        nint newFilter, nint parameters);

    [LibraryImport(Scale)]
    public static partial nint sws_getCoefficients(int matrix);

    [LibraryImport(Scale)]
    public static partial int sws_getColorspaceDetails(
        nint context, out nint matrix, out int isFullRange, out nint newMatrix, out int isNewFullRange,
        out int brightness, out int contrast, out int saturation);

    [LibraryImport(Scale)]
    public static partial int sws_setColorspaceDetails(
        nint context, nint matrix, int isFullRange, nint newMatrix, int isNewFullRange, int brightness, int contrast,
        int saturation);

    [LibraryImport(Scale)]
    public static partial int sws_scale(
        nint context, nint planes, nint strides, int top, int rows, byte** newPlanes, int* newStrides);

    [LibraryImport(Scale)]
    public static partial void sws_freeContext(nint context);

    [LibraryImport(Format)]
    private static partial int avformat_version();

    [LibraryImport(Util)]
    private static partial void av_log_set_level(int level);
}
