using System.Text;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Xmp;
using Millrace.Imaging.Info;
using static Millrace.Fuzz.Targets;

namespace Millrace.Fuzz;

/// <summary>Reads the same bytes as each kind of metadata block.</summary>
internal static class MetadataInvariants
{
    public static void Check(byte[] bytes)
    {
        Require(XmpFields.Read(bytes).Values.All(IsValue), "an XMP value has an unknown type");
        Require(IptcBlock.Read(bytes).Fields.Values.All(IsValue), "an IPTC value has an unknown type");
        ScanXmp(bytes);
        ReadExifFields(bytes);
        ChangeExif([.. bytes]);
    }

    private static bool IsValue(object value) => value switch
    {
        Dictionary<string, object> structure => structure.Values.All(IsValue),
        List<object> list => list.TrueForAll(IsValue),
        _ => value is string or List<string>,
    };

    private static void ScanXmp(byte[] bytes)
    {
        var previous = -1;
        for (var scanner = new XmpScanner(bytes); scanner.MoveNext(); previous = scanner.Start)
        {
            var (start, end) = (scanner.Value.Start.Value, scanner.Value.End.Value);
            Require(previous < scanner.Start, "the XMP scanner did not advance");
            Require(scanner.Start < start && start <= end && end <= bytes.Length, "an XMP value is out of range");
        }
    }

    // Each line has the name and the text of a field, as libvips reports them.
    private static void ReadExifFields(byte[] bytes)
    {
        var fields = Encoding.UTF8.GetString(bytes).Split('\n').Select(line => line.Split('=', 2))
            .DistinctBy(parts => parts[0]).ToDictionary(parts => parts[0], parts => parts[^1]);
        ExifResolution.Restore(fields, bytes);
        foreach (var hasNames in (bool[])[false, true])
            Require(ExifFields.Read(fields, hasNames).Count <= fields.Count, "an Exif field was invented");
    }

    private static void ChangeExif(byte[] exif)
    {
        Require(ExifOrientation.Read(exif) is >= 1 and <= 8, "the orientation is out of range");
        ExifOrientation.Reset(exif);
        ExifDimensions.Set(exif, 640, 480);
    }
}
