using System.Text;
using System.Text.Unicode;

namespace Millrace.Imaging.Text;

/// <summary>Decodes Exif and IPTC text, which programs write as UTF-8 or Latin-1 without saying which.</summary>
internal static class MetadataText
{
    public static string Decode(ReadOnlySpan<byte> bytes) =>
        (Utf8.IsValid(bytes) ? Encoding.UTF8 : Encoding.Latin1).GetString(bytes);
}
