namespace Millrace.Imaging.Formats.Psd;

/// <summary>Reads the dimensions of a Photoshop document in the standard (PSD) or large (PSB) format.</summary>
internal static class PsdHeader
{
    /// <summary>Returns whether the data starts with the signature of a version 1 or version 2 document.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("8BPS\0"u8) && bytes is [_, _, _, _, _, 1 or 2, ..];

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        return reader.TryUInt32(14, out var height) && reader.TryUInt32(18, out var width) && reader.Length >= 26
            ? ImageHeader.Create(ImageFormat.Psd, width, height)
            : ProbeError.Truncated(ImageFormat.Psd);
    }
}
