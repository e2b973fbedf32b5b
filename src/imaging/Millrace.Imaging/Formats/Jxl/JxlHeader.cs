using System.Buffers;

namespace Millrace.Imaging.Formats.Jxl;

/// <summary>Reads the header of a JPEG XL image (ISO/IEC 18181-1), with or without a container.</summary>
internal static class JxlHeader
{
    private const int BoxesCap = 2 * ImageHeader.FramesCap;
    private const int PartIndexBytes = 4;

    // This number makes an image with uncounted frames an animation. Kernels decode only its first frame.
    private const int UncountedFrames = 2;

    /// <summary>Returns whether the data starts with the codestream signature or the container signature.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes is [0xFF, 0x0A, ..] || bytes.StartsWith((ReadOnlySpan<byte>)[0, 0, 0, 12, .. "JXL "u8]);

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var bits = new JxlBitReader(FindCodestream(bytes));
        var (width, height) = JxlImageFields.ReadSize(ref bits);
        if (bits.IsPastEnd) return ProbeError.Truncated(ImageFormat.Jxl);
        var frames = JxlFrames.Count(bytes);
        var header = ImageHeader.Create(ImageFormat.Jxl, width, height, frames ?? UncountedFrames);
        return header.IsSuccess ? header.Value with { HasUncountedFrames = frames is null } : header;
    }

    /// <summary>Reads the fields that describe all frames.</summary>
    public static JxlImageFields ReadFields(ReadOnlySpan<byte> bytes)
    {
        var bits = new JxlBitReader(FindCodestream(bytes));
        return JxlImageFields.Read(ref bits);
    }

    /// <summary>Returns the whole codestream, which is a copy if the container has split it into parts.</summary>
    public static ReadOnlySpan<byte> JoinCodestream(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [0xFF, ..]) return bytes;
        ArrayBufferWriter<byte>? joined = null;
        var walk = new BoxReader(bytes, BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is("jxlc"u8)) return box.Body;
            if (!box.Is("jxlp"u8)) continue;
            joined ??= new(bytes.Length);
            joined.Write(new ByteReader(box.Body).From(PartIndexBytes));
        }
        return joined is null ? [] : joined.WrittenSpan;
    }

    // Returns only the first part of a split codestream.
    private static ReadOnlySpan<byte> FindCodestream(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [0xFF, ..]) return bytes;
        var walk = new BoxReader(bytes, BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is("jxlc"u8)) return box.Body;
            if (box.Is("jxlp"u8)) return new ByteReader(box.Body).From(PartIndexBytes);
        }
        return [];
    }
}
