namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// Makes the AV1 data of an AVIF agree with its colr box. Browsers prefer the box, but libheif prefers the data.
/// </summary>
public static class AvifRange
{
    /// <returns>
    /// A corrected copy or the same array, and whether the image is grayscale with a limited range, which libheif does
    /// not expand.
    /// </returns>
    public static (byte[] Bytes, bool IsLimitedGray) Apply(byte[] bytes)
    {
        if (HeifItems.ReadPrimaryId(bytes) is not { } primary || HeifLocations.Read(bytes) is not { } locations)
            return (bytes, false);
        var declared = AvifHeader.ReadCodePoints(bytes);
        var (corrected, isLimitedGray) = (bytes, false);
        foreach (var (at, header) in ReadHeaders(bytes, primary, locations))
        {
            isLimitedGray = header.IsGray && !(declared?.IsFullRange ?? header.IsFullRange);
            if (declared is not { } color || header.Agrees(color)) continue;
            if (corrected == bytes) corrected = [.. bytes];
            header.Write(corrected.AsSpan(at), color);
        }

        return (corrected, isLimitedGray);
    }

    // Returns the header of each tile with the offset of its data. Data inside the meta box is skipped.
    internal static List<(int At, Av1SequenceHeader Header)> ReadHeaders(
        byte[] bytes, uint primary, HeifLocations locations)
    {
        var tiles = HeifItems.ReadReferences(bytes).Find(one => one.Kind == "dimg" && one.From == primary)?.To;
        List<(int, Av1SequenceHeader)> headers = [];
        foreach (var id in tiles ?? [primary])
        {
            var data = locations.Find(id).GetValueOrDefault().Span;
            if (Av1SequenceHeader.Read(data) is { } header && bytes.AsSpan().Overlaps(data, out var at))
                headers.Add((at, header));
        }

        return headers;
    }
}
