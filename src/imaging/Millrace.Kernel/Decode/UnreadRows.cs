using Millrace.Imaging.Formats;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes the part of a source image that a result did not need. libvips decodes on demand, so a crop would otherwise
/// hide damage, even if a decoder notices only later that the rows in the crop were wrong.
/// </summary>
internal sealed class UnreadRows(ImageHeader header) : IDisposable
{
    private const string TileWidthField = "tile-width";
    private const int BatchRows = 16;

    // Without this field, libvips discards the decoder's current rows after an evaluation, and then cannot continue.
    private const string KeepCachesField = "hide-progress";

    private Image? _streamed;

    // The other decoders read a whole frame at once.
    private bool IsStreamed =>
        header is { Format: ImageFormat.Jpeg or ImageFormat.Tiff } or { Format: ImageFormat.Png, Progressive: false };

    /// <summary>Returns an image for random access of which no part is skipped. Takes ownership of the image.</summary>
    public static Image IncludeAll(Image image)
    {
        if (!image.Contains(TileWidthField)) return image;
        using (image) return image.CopyMemory();
    }

    /// <summary>Remembers an image for sequential access, and takes ownership of it.</summary>
    /// <returns>The image to read instead, which the caller must dispose.</returns>
    public Image Track(Image image)
    {
        if (!IsStreamed) return image;
        Dispose();
        using var owned = image;
        using var ordered = owned.Contains(TileWidthField) ? owned.Sequential(BatchRows) : owned.Copy();
        _streamed = ordered.Mutate(mutable => mutable.Set(GValue.GIntType, KeepCachesField, 1));
        return _streamed.Copy();
    }

    /// <summary>Decodes the remaining rows. The tracked image cannot be read afterward.</summary>
    public void Read()
    {
        if (_streamed is null) return;
        using (var region = Region.New(_streamed)) _ = region.Fetch(0, _streamed.Height - 1, 1, 1);
        Dispose();
    }

    public void Dispose()
    {
        _streamed?.Dispose();
        _streamed = null;
    }
}
