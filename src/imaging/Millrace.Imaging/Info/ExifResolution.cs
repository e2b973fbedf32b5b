using System.Globalization;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Info;

/// <summary>
/// Corrects the resolution that libvips reports. If the Exif data has a unit but lacks a number, libvips replaces all
/// three fields with values of its own, usually 72 pixels per inch.
/// </summary>
public static class ExifResolution
{
    private const ushort UnitTag = 0x0128;
    private const string UnitField = "exif-ifd0-ResolutionUnit";

    /// <summary>If libvips has changed the unit, restores it and removes the numbers that libvips added.</summary>
    /// <param name="fields">The field names and values, as libvips reports them.</param>
    /// <param name="exif">The Exif data, starting at its TIFF header or at the identifier before it.</param>
    public static void Restore(Dictionary<string, string> fields, ReadOnlySpan<byte> exif)
    {
        var reader = TiffDirectory.OpenExif(exif);
        if (TiffEntry.Find(reader, TiffDirectory.ReadFirst(reader), UnitTag) is not { } entry) return;
        var unit = entry.Read(reader).ToString(CultureInfo.InvariantCulture);
        if (!fields.TryGetValue(UnitField, out var shown) || shown.Split(' ')[0] == unit) return;
        fields[UnitField] = ExifValueNames.Describe("ResolutionUnit", unit);
        fields.Remove("exif-ifd0-XResolution");
        fields.Remove("exif-ifd0-YResolution");
    }
}
