using Millrace.Core.Originals;
using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Responses;

/// <summary>Finds the file name in a source. Only a web source is percent-encoded, or can have a fragment.</summary>
internal static class SourceFileName
{
    private const string Default = "image";
    private const int ExtensionLengthMax = 4;

    public static string Get(string source)
    {
        var isWeb = WebUrl.IsWeb(source);
        var path = source[(source.IndexOf("://", StringComparison.Ordinal) + 3)..];
        if (isWeb) path = path.Split('?', '#')[0];
        else if (!OriginalPath.IsSource(source)) path = RemoveQuery(path);
        var slash = path.LastIndexOf('/');
        var name = slash < 0 ? "" : path[(slash + 1)..];
        if (name.Length == 0) return Default;
        return isWeb ? Uri.UnescapeDataString(name) : name;
    }

    /// <summary>Splits the name before the dot of its extension, which is empty if the name has none.</summary>
    public static (string Stem, string Extension) Split(string source)
    {
        var name = Get(source);
        var dot = name.LastIndexOf('.');
        return dot > 0 && IsExtension(name[(dot + 1)..], source) ? (name[..dot], name[dot..]) : (name, "");
    }

    // An original is always an image. Any other source can also be a script, a video or a raw file.
    private static bool IsExtension(string text, string source)
    {
        if (ImageFormats.FromExtension(text) is not null) return true;
        if (OriginalPath.IsSource(source)) return false;
        return text.Length <= ExtensionLengthMax && text.All(char.IsAsciiLetterOrDigit) && text.Any(char.IsAsciiLetter);
    }

    // In the path of a file or an object, a question mark either starts a version or is part of the name.
    private static string RemoveQuery(string path)
    {
        var endsWithName = ImageFormats.FromExtension(Path.GetExtension(path).TrimStart('.')) is not null;
        return endsWithName ? path : path.Split('?')[0];
    }
}
