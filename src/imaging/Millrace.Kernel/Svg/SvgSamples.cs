using System.IO.Compression;
using System.Text;

namespace Millrace.Kernel.Svg;

/// <summary>Files that make the .NET runtime load everything that SVG needs before the sandbox is enabled.</summary>
internal static class SvgSamples
{
    private const string Text =
        """
        <?xml version="1.0" encoding="windows-1252"?>
        <!DOCTYPE svg PUBLIC "-//W3C//DTD SVG 1.1//EN" "svg11.dtd" [<!ENTITY a "var(--a)"><!ENTITY b SYSTEM "b">
        <!ENTITY % c "<!ELEMENT g (path|g)*>">%c;<!NOTATION d SYSTEM "d"><!ATTLIST path id ID #IMPLIED e (f|g) "f">]>
        <svg xmlns="http://www.w3.org/2000/svg" width="9" height="9">
        <style>:root{--a:red}path{fill:&a;}</style><path d="M0 0h9v9z"/>&b;
        <image width="0" href="data:;base64,AA%3D%3D"/></svg>
        """;

    /// <summary>A file whose header is valid and whose XML is not.</summary>
    public static byte[] CreateDamaged() => Encoding.UTF8.GetBytes(Text[..^1]);

    public static byte[] CreateCompressed()
    {
        using var file = new MemoryStream();
        using (var gzip = new GZipStream(file, CompressionLevel.Fastest)) gzip.Write(Encoding.UTF8.GetBytes(Text));
        return file.ToArray();
    }
}
