using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites the location in an image file, and leaves the other metadata.</summary>
public static class LocationEraser
{
    /// <summary>Returns false for documents, which can contain compressed or encoded images.</summary>
    public static bool Supports(ImageFormat format) =>
        format is not (ImageFormat.Pdf or ImageFormat.Svg) && !format.IsVideo();

    /// <summary>Changes the file in place. Malformed data never throws.</summary>
    public static void Erase(Span<byte> file) => MetadataEraser.Erase(file, MetadataParts.Location);
}
