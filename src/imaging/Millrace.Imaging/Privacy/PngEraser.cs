using System.Buffers.Binary;
using System.Text;
using Millrace.Imaging.Info;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites the text chunks of PNG that can contain a location, and updates metadata checksums.</summary>
internal static class PngEraser
{
    private const int FramingBytes = 12;
    private const int KeywordBytesMax = 79;

    private static ReadOnlySpan<byte> Signature => [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A];

    // An icon can contain several PNG images.
    public static void EraseLocation(Span<byte> file)
    {
        while (file.Find(Signature) is >= 0 and var start)
        {
            file = file[(start + Signature.Length)..];
            while (BinaryPrimitives.TryReadUInt32BigEndian(file, out var length)
                && file.Within(0, (long)length + FramingBytes) is { IsEmpty: false } chunk)
            {
                file = file[chunk.Length..];
                if (chunk[4..].StartsWith("IEND"u8)) break;
                Update(chunk);
            }
        }
    }

    private static void Update(Span<byte> chunk)
    {
        var kind = Encoding.Latin1.GetString(chunk[4..8]);
        if (kind is not ("eXIf" or "tEXt" or "zTXt" or "iTXt")) return;
        if (kind != "eXIf" && MayHaveLocation(kind, chunk[8..^4]))
        {
            // Decoders skip a private, ancillary chunk.
            "frEe"u8.CopyTo(chunk[4..]);
            chunk[8..].Clear();
        }
        BinaryPrimitives.WriteUInt32BigEndian(chunk[^4..], ComputeCrc(chunk[4..^4]));
    }

    // ImageMagick stores Exif fields as text, and whole blocks as hexadecimal "raw profiles".
    private static bool MayHaveLocation(string kind, Span<byte> data)
    {
        var keyword = Encoding.Latin1.GetString(data[..Math.Clamp(data.IndexOf((byte)0), 0, KeywordBytesMax)]);
        return keyword == "XML:com.adobe.xmp"
            ? kind == "zTXt" || data[keyword.Length..] is [0, 1, ..]
            : keyword.StartsWith("Raw profile", StringComparison.Ordinal) || LocationFilter.IsLocationName(keyword);
    }

    // This project cannot reference System.IO.Hashing, which is a package.
    private static uint ComputeCrc(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var value in bytes)
        {
            crc ^= value;
            for (var bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) * 0xEDB88320);
        }
        return ~crc;
    }
}
