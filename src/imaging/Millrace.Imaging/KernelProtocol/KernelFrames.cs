using System.Buffers.Binary;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// The frame protocol between a worker and its kernel, over a Unix stream socket. A frame consists of a fixed-size
/// little-endian header followed by the bodies whose lengths it declares. After warm-up and sandboxing, the kernel
/// sends one hello frame. The worker then sends one request at a time, and the kernel sends one reply per transform,
/// or one reply for an inspection. Both sides validate all lengths.
/// </summary>
public static class KernelFrames
{
    /// <summary>
    /// The magic number "MRK3". Change it whenever the frame format changes, so that the worker detects an incompatible
    /// kernel at startup. Workers also send replies to edges of other releases, so a reply's layout must not change.
    /// </summary>
    public const uint Magic = 0x334B524D;

    /// <summary>The size of a request header in bytes.</summary>
    public const int RequestHeaderBytes = 32;

    /// <summary>The size of a reply header in bytes.</summary>
    public const int ReplyHeaderBytes = 64;

    /// <summary>The maximum size of a frame's text body (arguments or an error message), in UTF-8 bytes.</summary>
    public const int TextBytesMax = 8 * 1024;

    /// <summary>The separator between the transforms of a request. It never occurs in a canonical transform.</summary>
    public const char TransformSeparator = '\n';
}

/// <summary>The header of a request. It is followed by the arguments, the source image and the watermark.</summary>
/// <param name="Sequence">The request number for this kernel, starting at 1. Replies carry the same number.</param>
/// <param name="TextBytes">The UTF-8 length of the operation's <see cref="KernelArguments"/>.</param>
/// <param name="SourceBytes">The length of the encoded source image.</param>
/// <param name="WatermarkBytes">The length of the encoded watermark, or 0 if there is none.</param>
/// <param name="Operation">What the kernel does with the source image.</param>
public readonly record struct KernelRequestHeader(
    ulong Sequence, int TextBytes, int SourceBytes, int WatermarkBytes, KernelOperation Operation)
{
    /// <summary>The number of processors that other kernels leave unused, on which tiles can be decoded.</summary>
    public int IdleProcessors { get; init; }

    /// <summary>Writes <see cref="KernelFrames.RequestHeaderBytes"/> bytes.</summary>
    public void Write(Span<byte> target)
    {
        target[..KernelFrames.RequestHeaderBytes].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(target, KernelFrames.Magic);
        BinaryPrimitives.WriteInt32LittleEndian(target[4..], TextBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(target[8..], Sequence);
        BinaryPrimitives.WriteInt32LittleEndian(target[16..], SourceBytes);
        BinaryPrimitives.WriteInt32LittleEndian(target[20..], WatermarkBytes);
        BinaryPrimitives.WriteInt32LittleEndian(target[24..], (int)Operation);
        BinaryPrimitives.WriteInt32LittleEndian(target[28..], IdleProcessors);
    }

    /// <summary>Parses a header. Returns null if the magic number, the operation or a length is invalid.</summary>
    /// <param name="source">At least <see cref="KernelFrames.RequestHeaderBytes"/> bytes.</param>
    /// <param name="bodyBytesMax">The maximum accepted length of the source image or watermark.</param>
    public static KernelRequestHeader? Read(ReadOnlySpan<byte> source, long bodyBytesMax)
    {
        if (BinaryPrimitives.ReadUInt32LittleEndian(source) != KernelFrames.Magic) return null;
        var header = new KernelRequestHeader(
            BinaryPrimitives.ReadUInt64LittleEndian(source[8..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[4..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[16..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[20..]),
            (KernelOperation)BinaryPrimitives.ReadInt32LittleEndian(source[24..]))
        {
            IdleProcessors = BinaryPrimitives.ReadInt32LittleEndian(source[28..]),
        };
        var sound = Enum.IsDefined(header.Operation) && header.IdleProcessors >= 0
            && header.TextBytes is >= 0 and <= KernelFrames.TextBytesMax
            && header.SourceBytes >= 0 && header.SourceBytes <= bodyBytesMax
            && header.WatermarkBytes >= 0 && header.WatermarkBytes <= bodyBytesMax;
        return sound ? header : null;
    }
}

/// <summary>The header of a hello frame or a reply. It is followed by the text and the image.</summary>
/// <param name="Sequence">The sequence number of the request, or 0 for a hello frame.</param>
/// <param name="Failure">
/// A <see cref="ConversionFailure"/> value, or 0 for success or a hello frame.
/// </param>
/// <param name="TextBytes">The UTF-8 length of the hello text or the error message. 0 if there is an image.</param>
/// <param name="ImageBytes">The length of the encoded output, or 0 if there is none.</param>
/// <param name="Format">The output format. It has no meaning in the reply to an inspection, which is JSON.</param>
/// <param name="Width">The output width in pixels.</param>
/// <param name="Height">The height of one output frame in pixels.</param>
/// <param name="Frames">The number of output frames.</param>
/// <param name="Source">The header of the source image. Null in a hello frame or if the header was not read.</param>
public readonly record struct KernelReplyHeader(
    ulong Sequence, int Failure, int TextBytes, int ImageBytes,
    ImageFormat Format, int Width, int Height, int Frames, ImageHeader? Source)
{
    private const int DamagedFlagOffset = 60;

    // Releases without warnings write zeros to these two bytes and do not read them.
    private const int WarningsOffset = 62;

    // Each byte is a reason plus one, or 0 without a route.
    private const int ScalingOffset = 43;
    private const int EncodingOffset = 61;

    /// <inheritdoc cref="ConvertedImage.Route"/>
    public Route? Route { get; init; }

    /// <summary>Whether the source image had missing or corrupt pixel data.</summary>
    public bool IsDamaged { get; init; }

    /// <inheritdoc cref="ConvertedImage.Warnings"/>
    public ImageWarnings Warnings { get; init; }

    /// <summary>Writes <see cref="KernelFrames.ReplyHeaderBytes"/> bytes.</summary>
    public void Write(Span<byte> target)
    {
        target[..KernelFrames.ReplyHeaderBytes].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(target, KernelFrames.Magic);
        BinaryPrimitives.WriteInt32LittleEndian(target[4..], Failure);
        BinaryPrimitives.WriteUInt64LittleEndian(target[8..], Sequence);
        BinaryPrimitives.WriteInt32LittleEndian(target[16..], TextBytes);
        BinaryPrimitives.WriteInt32LittleEndian(target[20..], ImageBytes);
        BinaryPrimitives.WriteInt32LittleEndian(target[24..], (int)Format);
        BinaryPrimitives.WriteInt32LittleEndian(target[28..], Width);
        BinaryPrimitives.WriteInt32LittleEndian(target[32..], Height);
        BinaryPrimitives.WriteInt32LittleEndian(target[36..], Frames);
        target[DamagedFlagOffset] = IsDamaged ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt16LittleEndian(target[WarningsOffset..], (ushort)Warnings);
        if (Route is { } route)
            (target[ScalingOffset], target[EncodingOffset]) = ((byte)(route.Scaling + 1), (byte)(route.Encoding + 1));
        if (Source is null) return;
        target[40] = 1;
        target[41] = (byte)Source.Format;
        target[42] = Source.Progressive ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt32LittleEndian(target[44..], Source.Width);
        BinaryPrimitives.WriteInt32LittleEndian(target[48..], Source.Height);
        BinaryPrimitives.WriteInt32LittleEndian(target[52..], Source.Frames);
        BinaryPrimitives.WriteInt32LittleEndian(target[56..], Source.Scans);
    }

    /// <summary>Parses a header. Returns null if the magic number, a length or another field is invalid.</summary>
    /// <param name="source">At least <see cref="KernelFrames.ReplyHeaderBytes"/> bytes.</param>
    /// <param name="imageBytesMax">The maximum accepted length of the image.</param>
    public static KernelReplyHeader? Read(ReadOnlySpan<byte> source, long imageBytesMax)
    {
        if (BinaryPrimitives.ReadUInt32LittleEndian(source) != KernelFrames.Magic) return null;
        var header = new KernelReplyHeader(
            BinaryPrimitives.ReadUInt64LittleEndian(source[8..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[4..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[16..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[20..]),
            (ImageFormat)BinaryPrimitives.ReadInt32LittleEndian(source[24..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[28..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[32..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[36..]),
            ReadSource(source))
        {
            IsDamaged = source[DamagedFlagOffset] != 0,
            Route = source[ScalingOffset] == 0
                ? null
                : new((RouteReason)(source[ScalingOffset] - 1), (RouteReason)(source[EncodingOffset] - 1)),
            Warnings = (ImageWarnings)BinaryPrimitives.ReadUInt16LittleEndian(source[WarningsOffset..]),
        };
        var (scaling, encoding) = header.Route.GetValueOrDefault();
        return IsValid(header, imageBytesMax) && Enum.IsDefined(scaling) && Enum.IsDefined(encoding) ? header : null;
    }

    private static ImageHeader? ReadSource(ReadOnlySpan<byte> source) => source[40] == 0
        ? null
        : new ImageHeader(
            (ImageFormat)source[41],
            BinaryPrimitives.ReadInt32LittleEndian(source[44..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[48..]),
            BinaryPrimitives.ReadInt32LittleEndian(source[52..]),
            source[42] != 0,
            BinaryPrimitives.ReadInt32LittleEndian(source[56..]));

    private static bool IsValid(KernelReplyHeader header, long imageBytesMax)
    {
        var lengths = header.TextBytes is >= 0 and <= KernelFrames.TextBytesMax
            && header.ImageBytes >= 0 && header.ImageBytes <= imageBytesMax;
        var isImage = header.Sequence != 0 && header.Failure == 0;
        if (!lengths || !Enum.IsDefined(header.Format)) return false;
        if (header.Source is not null && !Enum.IsDefined(header.Source.Format)) return false;
        if (!isImage) return header.ImageBytes == 0;
        return header is { ImageBytes: > 0, Width: > 0, Height: > 0, Frames: > 0, Source: not null };
    }
}
