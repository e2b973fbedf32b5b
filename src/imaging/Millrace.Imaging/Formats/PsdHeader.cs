namespace Millrace.Imaging.Formats;

/// <summary>Reads the sides of a Photoshop document, in its small form (PSD) or its large one (PSB).</summary>
internal static class PsdHeader
{
    /// <summary>Whether the bytes begin as a document of version 1 or 2 does.</summary>
    public static bool Recognises(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("8BPS\0"u8) && bytes is [_, _, _, _, _, 1 or 2, ..];

    /// <summary>Reads the sides.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        return reader.TryUInt32(14, out var height) && reader.TryUInt32(18, out var width) && reader.Length >= 26
            ? ProbeOutcome.Of(ImageFormat.Psd, width, height)
            : ProbeOutcome.CutShort(ImageFormat.Psd);
    }
}
