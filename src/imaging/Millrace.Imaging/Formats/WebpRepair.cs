using System.Buffers.Binary;

namespace Millrace.Imaging.Formats;

/// <summary>
/// Some programs count a WebP's own header in the size that it states, and libwebp waits for bytes that never come.
/// What is really cut short stays so: its last chunk still says it.
/// </summary>
public static class WebpRepair
{
    private const int SizePlace = 4;
    private const int Head = 8;

    /// <summary>States the size that the file has, where it claims more.</summary>
    /// <param name="webp">The whole file.</param>
    /// <returns>The same array where there is nothing to do; else a new one.</returns>
    public static byte[] Apply(byte[] webp)
    {
        if (webp.Length <= Head) return webp;
        var size = (uint)(webp.Length - Head) & ~1u;
        if (BinaryPrimitives.ReadUInt32LittleEndian(webp.AsSpan(SizePlace)) <= size) return webp;
        var repaired = webp.ToArray();
        BinaryPrimitives.WriteUInt32LittleEndian(repaired.AsSpan(SizePlace), size);
        return repaired;
    }
}
