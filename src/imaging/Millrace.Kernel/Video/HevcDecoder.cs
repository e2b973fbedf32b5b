using System.Buffers;
using System.Globalization;
using Millrace.Imaging.Formats.Heif;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Video.FFmpegLibrary;

namespace Millrace.Kernel.Video;

/// <summary>Decodes the tiles of a HEIC with FFmpeg, which gives the samples of libde265 in less time.</summary>
internal static unsafe class HevcDecoder
{
    // FFmpeg rounds the width up to a multiple of 64 before it applies the limit, which matters for a small image.
    private const int PixelLimitMin = 512 * 512;

    // The smallest coding tree block.
    private const int BlockSide = 16;

    // A truncated slice would be decoded as noise to the end of the picture. If it continues with ones instead, the
    // arithmetic decoder soon finds an end code and leaves blank blocks. A complete slice never reads these bytes.
    private const int GuardBytes = 64 * 1024;

    // The types of NAL units below this one are slices.
    private const int FirstNonSliceType = 32;

    /// <summary>Whether FFmpeg is loaded and has decoded the test image.</summary>
    public static bool IsWorking { get; private set; }

    /// <summary>Enables the decoder if it can decode a tile. Some builds of FFmpeg omit HEVC.</summary>
    public static void Test(HeifTile sample) => IsWorking = Decode(sample, skipsFilters: false, 0, _ => true);

    /// <summary>Decodes a tile. Returns false if it is corrupt, too large, deeper than 8 bits or rejected.</summary>
    /// <param name="skipsFilters">Whether to skip the two filters that smooth the decoded blocks.</param>
    public static bool Decode(HeifTile tile, bool skipsFilters, long pixelsMax, TileConsumer consumer)
    {
        var codec = avcodec_find_decoder_by_name("hevc");
        if (codec == 0) return false;
        var context = avcodec_alloc_context3(codec);
        var packet = av_packet_alloc();
        var frame = av_frame_alloc();
        try
        {
            // The empty packet makes the decoder return a picture that it would otherwise delay.
            return Open(context, codec, skipsFilters, Math.Max(pixelsMax, PixelLimitMin)) && Fill(packet, tile)
                && avcodec_send_packet(context, packet) >= 0 && avcodec_send_packet(context, null) >= 0
                && avcodec_receive_frame(context, frame) >= 0 && Describe(frame) is { } decoded && consumer(decoded);
        }
        finally
        {
            avcodec_free_context(ref context);
            av_packet_free(ref packet);
            av_frame_free(ref frame);
        }
    }

    /// <summary>
    /// Returns whether a block starts with zero in Y and Cb, like those that FFmpeg has not decoded. No color has these
    /// values, but black in a grayscale image does.
    /// </summary>
    public static bool HasBlankBlock(DecodedTile tile)
    {
        var component = tile.ChromaFormat == 0 ? 0 : 1;
        var (across, down) = tile.GetSampling(component);
        for (var y = 0; y < tile.Height; y += BlockSide)
        {
            var row = tile.GetRow(component, y / down);
            for (var x = 0; x < tile.Width; x += BlockSide)
            {
                if (row[x / across] == 0 && tile.GetRow(0, y)[x] == 0) return true;
            }
        }
        return false;
    }

    // By default, the decoder conceals errors, and crops the left edge only to an aligned address.
    private static bool Open(nint context, nint codec, bool skipsFilters, long pixelsMax) =>
        av_opt_set(context, "threads", "1", 0) >= 0 && av_opt_set(context, "err_detect", "explode", 0) >= 0
        && av_opt_set(context, "flags", "+unaligned", 0) >= 0
        && av_opt_set(context, "skip_loop_filter", skipsFilters ? "all" : "default", 0) >= 0
        && av_opt_set(context, "max_pixels", pixelsMax.ToString(CultureInfo.InvariantCulture), 0) >= 0
        && avcodec_open2(context, codec, 0) >= 0;

    // A start code precedes each unit, as in annex B of H.265.
    private static bool Fill(Packet* packet, HeifTile tile)
    {
        var stream = new ArrayBufferWriter<byte>(1 + (2 * tile.Configuration.Length) + tile.Data.Length);
        var slicesEnd = 0;
        if (!HevcUnits.Read(tile, Append) || av_new_packet(packet, stream.WrittenCount + GuardBytes) < 0) return false;
        var data = new Span<byte>(packet->Data, packet->Size);
        stream.WrittenSpan[..slicesEnd].CopyTo(data);
        data.Slice(slicesEnd, GuardBytes).Fill(byte.MaxValue);
        stream.WrittenSpan[slicesEnd..].CopyTo(data[(slicesEnd + GuardBytes)..]);
        return true;

        bool Append(ReadOnlySpan<byte> unit)
        {
            stream.Write<byte>([0, 0, 1]);
            stream.Write(unit);
            if (unit[0] >> 1 < FirstNonSliceType) slicesEnd = stream.WrittenCount;
            return true;
        }
    }

    private static DecodedTile? Describe(Frame* frame)
    {
        // The values of AVPixelFormat for 8-bit grayscale, and for 4:2:0, 4:2:2 and 4:4:4 in both ranges.
        int? chroma = frame->PixelFormat switch { 8 => 0, 0 or 12 => 1, 4 or 13 => 2, 5 or 14 => 3, _ => null };
        if (chroma is null) return null;
        var planes = new (nint, nint)[chroma == 0 ? 1 : 3];
        for (var i = 0; i < planes.Length; i++)
            planes[i] = (((nint*)frame)[i], ((int*)((byte*)frame + Frame.StridesAt))[i]);
        var color = frame->Color;
        return new(
            frame->Width, frame->Height, chroma.Value, planes,
            new CodePoints(color.Primaries, color.Transfer, color.Matrix, color.IsFullRange));
    }
}
