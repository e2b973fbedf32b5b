using System.Buffers.Binary;

namespace Millrace.Imaging.Formats.Webp;

/// <summary>
/// Corrects the RIFF size of a WebP. Some encoders wrongly include the RIFF header in the size, which makes libwebp
/// treat the file as truncated. Real truncation is still detected from the size of the last chunk.
/// </summary>
public static class WebpRepair
{
    private const int SizeOffset = 4;
    private const int Head = 8;

    /// <summary>Sets the RIFF size to the actual size if the declared size is too large.</summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] webp)
    {
        if (webp.Length <= Head) return webp;
        var size = (uint)(webp.Length - Head) & ~1u;
        if (BinaryPrimitives.ReadUInt32LittleEndian(webp.AsSpan(SizeOffset)) <= size) return webp;
        var repaired = webp.ToArray();
        BinaryPrimitives.WriteUInt32LittleEndian(repaired.AsSpan(SizeOffset), size);
        return repaired;
    }
}
