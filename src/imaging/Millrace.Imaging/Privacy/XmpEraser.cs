using System.Text;
using Millrace.Imaging.Formats.Xmp;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites properties of XMP packets with spaces, without allocating memory.</summary>
public static class XmpEraser
{
    // Only this many characters of a name are examined.
    private const int NameLengthMax = 256;

    /// <summary>Erases the selected elements and attributes in every packet that the data contains.</summary>
    /// <param name="selects">Receives a name as it is written, such as <c>exif:GPSLatitude</c>.</param>
    public static void Erase(Span<byte> data, Func<ReadOnlySpan<char>, bool> selects)
    {
        Span<char> name = stackalloc char[NameLengthMax];
        for (var scanner = new XmpScanner(data); scanner.MoveNext();)
        {
            var length = Encoding.Latin1.GetChars(scanner.Name[..Math.Min(scanner.Name.Length, name.Length)], name);
            if (selects(name[..length])) data[scanner.Start..scanner.FindEnd()].Fill((byte)' ');
        }
    }
}
