using System.Buffers.Binary;
using System.Text;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Info;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites text chunks and private chunks of PNG, and updates the checksums of metadata.</summary>
internal static class PngEraser
{
    private const int KeywordBytesMax = 79;

    private static ReadOnlySpan<byte> Signature => [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A];

    // The ancillary chunks that affect the display.
    private static ReadOnlySpan<byte> DisplayChunks =>
        "tRNS,gAMA,cHRM,sRGB,iCCP,cICP,mDCV,cLLI,mDCv,cLLi,sBIT,bKGD,pHYs,acTL,fcTL,fdAT,iDOT,gmAP,gdAT"u8;

    // An icon can contain several PNG images.
    public static void Erase(Span<byte> file, MetadataParts parts)
    {
        // What follows a PNG can be the rest of an older version of the image.
        var clearsRest = parts.HasFlag(MetadataParts.Previews) && file.StartsWith(Signature);
        while (file.Find(Signature) is >= 0 and var start)
        {
            var chunks = new PngChunks(file[start..]);
            var hasEnded = false;
            while (!hasEnded && chunks.MoveNext())
            {
                hasEnded = chunks.Current.Is("IEND"u8);
                Update(file.Locate(chunks.Current.Bytes), parts);
            }
            file = file[(start + chunks.Position)..];
            if (hasEnded && clearsRest) file.Clear();
        }
    }

    private static void Update(Span<byte> chunk, MetadataParts parts)
    {
        var kind = chunk[4..8];
        var isCritical = !char.IsAsciiLetterLower((char)kind[0]);
        if (isCritical || DisplayChunks.IndexOf(kind) >= 0) return;
        if ((Classify(kind, chunk[8..^4]) & parts) != MetadataParts.None)
        {
            // Decoders skip a private, ancillary chunk.
            "frEe"u8.CopyTo(kind);
            chunk[8..].Clear();
        }
        BinaryPrimitives.WriteUInt32BigEndian(chunk[^4..], Checksums.ComputeCrc32(chunk[4..^4]));
    }

    // Returns the parts that a chunk may contain, or none if another eraser has filtered its content.
    private static MetadataParts Classify(ReadOnlySpan<byte> kind, ReadOnlySpan<byte> data)
    {
        const MetadataParts opaque = MetadataParts.Location | MetadataParts.Previews;
        if (kind.SequenceEqual("eXIf"u8)) return MetadataParts.None;
        if ("tEXt,zTXt,iTXt"u8.IndexOf(kind) < 0) return MetadataParts.Previews;
        var keyword = Encoding.Latin1.GetString(data[..Math.Clamp(data.IndexOf((byte)0), 0, KeywordBytesMax)]);
        if (keyword == "XML:com.adobe.xmp")
        {
            var isCompressed = kind.SequenceEqual("zTXt"u8) || data[keyword.Length..] is [0, 1, ..];
            return isCompressed ? opaque : MetadataParts.None;
        }

        // ImageMagick stores Exif fields as text, and whole blocks as hexadecimal "raw profiles".
        if (keyword.StartsWith("Raw profile", StringComparison.Ordinal)) return opaque;
        if (keyword is "Author" or "Copyright") return MetadataParts.None;
        return LocationFilter.IsLocationName(keyword) ? MetadataParts.Location : MetadataParts.Details;
    }
}
