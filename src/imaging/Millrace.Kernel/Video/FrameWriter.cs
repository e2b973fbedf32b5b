using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Video.FFmpegLibrary;

namespace Millrace.Kernel.Video;

/// <summary>Converts a decoded frame to an upright RGB or RGBA image with square pixels.</summary>
internal static unsafe class FrameWriter
{
    private const int Rgb24 = 2;
    private const int Rgb48BigEndian = 34;
    private const int Rgba = 26;
    private const int Rgba64BigEndian = 104;
    private const int PlanesMax = 4;

    // Bicubic, with interpolated chroma and exact rounding, and the same result on every processor.
    private const int ScalerFlags = 0x4 | 0x2000 | 0x40000 | 0x80000;

    // The scaler can write a vector beyond the end of a row.
    private const int RowSlack = 64;

    /// <summary>Returns the pixels, which have 16 bits per channel for PQ and HLG.</summary>
    public static SourceFile Write(Frame* frame, FrameColor color, VideoTrack track)
    {
        var size = track.GetSquareSize();
        var (width, height) = ((int)size.Width, (int)size.Height);
        var isDeep = ColorDescription.FromCodePoints(color.Primaries, color.Transfer) is { IsHdr: true };
        var (bands, format) =
            frame->HasAlpha ? (4, isDeep ? Rgba64BigEndian : Rgba) : (3, isDeep ? Rgb48BigEndian : Rgb24);
        var pixelBytes = isDeep ? 2 * bands : bands;
        var stride = ((width * pixelBytes / RowSlack) + 2) * RowSlack;
        using var pixels = SourceFile.CreateBuffer((long)stride * height);
        // Of an interlaced frame, only the even rows are used. Otherwise, anything that moves would be combed.
        var step = frame->IsInterlaced || track.IsInterlaced ? 2 : 1;
        fixed (byte* start = pixels.Span) Convert(frame, step, color, start, stride, (width, height), format);
        var grid = new PixelGrid(width, height, 0, pixelBytes, stride).Apply(track.Geometry);
        var notes = new EmbeddedMetadata { Coding = ((byte)color.Primaries, (byte)color.Transfer) };
        return SourceFile.FromRows(
            grid.Width, grid.Height, bands, isDeep ? 16 : 8, notes, (y, row) => grid.CopyRow(pixels.Span, y, row));
    }

    private static void Convert(
        Frame* frame, int step, FrameColor color, byte* pixels, int stride, (int Width, int Height) size, int format)
    {
        var height = (frame->Height + step - 1) / step;
        var sourceStrides = stackalloc int[PlanesMax];
        for (var i = 0; i < PlanesMax; i++) sourceStrides[i] = step * ((int*)((nint)frame + Frame.StridesAt))[i];
        var scaler = sws_getContext(
            frame->Width, height, frame->PixelFormat, size.Width, size.Height, format, ScalerFlags, 0, 0, 0);
        if (scaler == 0) throw ImageDecodeException.Unsupported("The pixel format of the video is not supported.");
        // Some pixel formats imply the full range.
        _ = sws_getColorspaceDetails(
            scaler, out _, out var isFull, out var rgb, out _, out var brightness, out var contrast,
            out var saturation);
        _ = sws_setColorspaceDetails(
            scaler, sws_getCoefficients(color.Matrix), color.IsFullRange ? 1 : isFull, rgb, 1,
            brightness, contrast, saturation);
        var planes = stackalloc byte*[] { pixels, null, null, null };
        var strides = stackalloc int[] { stride, 0, 0, 0 };
        var rows = sws_scale(scaler, (nint)frame, (nint)sourceStrides, 0, height, planes, strides);
        sws_freeContext(scaler);
        if (rows != size.Height) throw ImageDecodeException.Damaged("video");
    }
}
