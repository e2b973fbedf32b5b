using System.Buffers.Binary;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Convert;

/// <summary>What the structure of a <see cref="ResultFile"/> shows.</summary>
internal enum ResultState
{
    /// <summary>The file is missing, unreadable or truncated, or a part of it may have been lost.</summary>
    Incomplete,

    /// <summary>Only a decoder can tell whether the file is truncated.</summary>
    Undecided,

    Complete,
}

/// <summary>
/// Examines the result of an earlier run. A crash or an interrupted copy can have truncated it, or left zeros in place
/// of its data. An image that really has so many zeros, such as a black BMP, is only written again.
/// </summary>
internal static class ResultFile
{
    private const int PageBytes = 4096;
    private const int TailBytes = 32;
    private const int IconSizeAt = 14;

    private static readonly byte[] Zeros = new byte[PageBytes];

    public static ResultState Examine(string path)
    {
        try
        {
            return ImageFile.HasContent(path) ? Examine(File.ReadAllBytes(path)) : ResultState.Incomplete;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The error is reported when the file is replaced.
            return ResultState.Incomplete;
        }
    }

    private static ResultState Examine(ReadOnlySpan<byte> bytes)
    {
        if (HeaderProbe.Read(bytes).Value is not { Format: var format } header) return ResultState.Incomplete;
        var data = format == ImageFormat.Ico ? RemoveMask(bytes, header) : bytes;
        if (data.EndsWith(Zeros.AsSpan(0, TailBytes)) || data.IndexOf(Zeros) >= 0) return ResultState.Incomplete;
        if (EndMarker.IsMissing(bytes, format) || Truncation.IsCertain(bytes, format)) return ResultState.Incomplete;
        return HasItsEnd(bytes, format) switch
        {
            true => ResultState.Complete,
            false => ResultState.Incomplete,
            null => ResultState.Undecided,
        };
    }

    // An icon ends with one bit for each pixel, which is zero for an opaque one.
    private static ReadOnlySpan<byte> RemoveMask(ReadOnlySpan<byte> icon, ImageHeader header)
    {
        var maskBytes = (header.Width + 31L) / 32 * sizeof(uint) * header.Height;
        return icon[..(int)Math.Max(0, icon.Length - maskBytes)];
    }

    // Other programs append data or omit trailers, so only Millrace's own files can be judged this strictly.
    private static bool? HasItsEnd(ReadOnlySpan<byte> bytes, ImageFormat format) => format switch
    {
        ImageFormat.Jpeg => bytes is [.., 0xFF, 0xD9],
        ImageFormat.Png => bytes[..^sizeof(uint)].EndsWith("IEND"u8),
        ImageFormat.Gif => bytes is [.., 0, (byte)';'],
        ImageFormat.Webp => true,
        ImageFormat.Avif or ImageFormat.Heic => bytes.IndexOf("mdat"u8) >= 0,
        ImageFormat.Bmp => ReadSize(bytes, 2) == bytes.Length,
        ImageFormat.Ico => ReadSize(bytes, IconSizeAt) + ReadSize(bytes, IconSizeAt + sizeof(uint)) == bytes.Length,
        ImageFormat.Svg => bytes.TrimEnd("\r\n"u8).EndsWith("</svg>"u8),
        _ => null,
    };

    private static long ReadSize(ReadOnlySpan<byte> bytes, int at) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[at..]);
}
