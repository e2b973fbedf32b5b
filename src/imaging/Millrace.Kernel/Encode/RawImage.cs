using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>Uncompressed input for an encoder outside libvips.</summary>
/// <param name="Pixels">The 8-bit samples in row-major order, with straight (not premultiplied) alpha.</param>
/// <param name="Width">The width in pixels.</param>
/// <param name="Height">The height in pixels.</param>
/// <param name="Channels">1 or 3, plus one for alpha.</param>
/// <param name="Notes">The metadata to embed. Without a profile, the pixels are sRGB.</param>
internal sealed record RawImage(byte[] Pixels, int Width, int Height, int Channels, EmbeddedMetadata Notes)
{
    private const string Profile = "icc-profile-data";
    private const string Xmp = "xmp-data";
    private const string Exif = "exif-data";
    private const string ExifFields = "exif-";

    /// <summary>Whether the image has an alpha channel.</summary>
    public bool HasAlpha => Channels is 2 or 4;

    /// <summary>Copies the pixels and metadata of an 8-bit libvips image.</summary>
    /// <param name="image">The image. Its pixels are read once.</param>
    /// <param name="keep">The categories of metadata to retain.</param>
    public static RawImage From(Image image, Enums.ForeignKeep keep)
    {
        var notes = new EmbeddedMetadata
        {
            Profile = keep.HasFlag(Enums.ForeignKeep.Icc) ? GetBlob(image, Profile) : null,
            Exif = keep.HasFlag(Enums.ForeignKeep.Exif) ? BuildExif(image) : null,
            Xmp = keep.HasFlag(Enums.ForeignKeep.Xmp) ? GetBlob(image, Xmp) : null,
        };
        return new RawImage(image.WriteToMemory<byte>(), image.Width, image.Height, image.Bands, notes);
    }

    private static byte[]? GetBlob(Image image, string field) =>
        image.Contains(field) ? image.Get(field) as byte[] : null;

    // libvips builds the Exif block only when it saves a file, so save a black PNG of the same size and extract the
    // block from it.
    private static byte[]? BuildExif(Image image)
    {
        var fields = image.GetFields().Where(field => field.StartsWith(ExifFields, StringComparison.Ordinal)).ToList();
        if (fields.Count == 0) return null;
        using var black = Image.Black(image.Width, image.Height);
        using var sized = black.Copy(xres: image.Xres, yres: image.Yres);
        using var noted = sized.Mutate(mutable =>
        {
            foreach (var field in fields)
            {
                mutable.Set(field == Exif ? GValue.BlobType : GValue.GStrType, field, image.Get(field));
            }
        });
        // libvips parses the block again when it is set, which restores any thumbnail.
        using var cleaned = SourceMetadata.RemoveEmbeddedMedia(noted);
        var png = cleaned.PngsaveBuffer(compression: 1, bitdepth: 1, keep: Enums.ForeignKeep.Exif);
        foreach (var chunk in new PngChunks(png))
        {
            if (!chunk.Is("eXIf"u8)) continue;
            var exif = chunk.Body.ToArray();
            // HEIC and JPEG XL viewers ignore the Exif orientation, so reset the tag to 1 to match what they display.
            ExifOrientation.Reset(exif);
            return exif;
        }
        return null;
    }
}
