using System.Text;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Decodes the characters of an XML file. Unlike the .NET XML reader, it accepts what browsers accept: legacy encodings
/// such as Windows-1252, and a declaration of XML 1.1.
/// </summary>
internal static class XmlDecoding
{
    private const int DeclarationMax = 256;

    /// <summary>Returns the text after the XML declaration, or null if the encoding is unknown.</summary>
    public static TextReader? Open(byte[] bytes)
    {
        var declaration = ReadDeclaration(bytes);
        if (FindEncoding(declaration) is not { } encoding) return null;
        // A byte order mark takes precedence over the declared encoding.
        var text = new StreamReader(new MemoryStream(bytes), encoding, detectEncodingFromByteOrderMarks: true);
        text.ReadBlock(new char[declaration.Length]);
        return text;
    }

    private static string ReadDeclaration(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        var letters = new char[DeclarationMax];
        var start = new string(letters, 0, reader.ReadBlock(letters));
        var end = start.IndexOf("?>", StringComparison.Ordinal);
        return end > 0 && start.TrimStart() is ['<', '?', 'x', 'm', 'l', <= ' ', ..] ? start[..(end + 2)] : "";
    }

    private static Encoding? FindEncoding(string declaration)
    {
        var at = declaration.IndexOf("encoding", StringComparison.Ordinal);
        if (at < 0 || declaration[at..].Split('"', '\'') is not [_, var name, ..]) return Encoding.UTF8;
        // UTF-16 is recognized by its byte order mark. Without one, the declaration is wrong and the file is UTF-8.
        if (name.StartsWith("utf", StringComparison.OrdinalIgnoreCase)) return Encoding.UTF8;
        // Browsers read these encodings as their superset Windows-1252.
        var isLatin = name.ToLowerInvariant() is "iso-8859-1" or "latin1" or "us-ascii" or "ascii";
        return CodePagesEncodingProvider.Instance.GetEncoding(isLatin ? "windows-1252" : name);
    }
}
