namespace Millrace.Imaging.Formats.Tiff;

/// <summary>
/// Reads the header of a TIFF or BigTIFF in either byte order: the dimensions of the first page with square pixels, and
/// the page count up to <see cref="ImageHeader.FramesCap"/>.
/// </summary>
internal static class TiffHeader
{
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes is [(byte)'I', (byte)'I', 42 or 43, 0, ..] or [(byte)'M', (byte)'M', 0, 42 or 43, ..];

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = TiffDirectory.Open(bytes);
        if (TiffDirectory.FindFirst(reader) is not { } first) return ProbeError.Truncated(ImageFormat.Tiff);
        if (!TiffDirectory.IsBig(reader) && CameraRaw.IsRawTiff(reader, (uint)first)) return CameraRaw.Rejection;
        if (TiffDirectory.ListPages(reader, first) is not { } pages)
            return ProbeError.Damaged("The page directories of the TIFF file form a loop.");
        var page = TiffLayout.Read(reader, pages[0]);
        if (TiffEntry.Find(reader, page.Directory, TiffLayout.WidthTag) is null) return MissingDimension("width");
        if (TiffEntry.Find(reader, page.Directory, TiffLayout.HeightTag) is null) return MissingDimension("height");
        if (TiffSupport.Check(page) is { } unsupported) return unsupported;
        return ImageHeader.Create(ImageFormat.Tiff, page.SquareSize.Width, page.SquareSize.Height, pages.Count);
    }

    private static ProbeError MissingDimension(string side) =>
        ProbeError.Damaged($"The first page of the TIFF file does not specify a {side}.");
}
