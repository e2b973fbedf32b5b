namespace Millrace.Core.Identity;

/// <summary>
/// Folders of the operator's own stores whose pictures a tenant's URLs may name, for example <c>local:///acme/</c> or
/// <c>s3://acme-pictures/</c>. Pure.
/// </summary>
public static class OriginalFolders
{
    /// <summary>What one may be, for people.</summary>
    public const string Allowed =
        "local:///FOLDER/ or s3://BUCKET/, also with folders below these, with a slash at the end";

    private const int LengthMax = 1_024;
    private static readonly string[] Schemes = ["local:///", "s3://"];

    /// <summary>Whether a text names one.</summary>
    public static bool IsOne(string? text) =>
        text is { Length: <= LengthMax } && Array.Find(Schemes, scheme => StartsWith(text, scheme)) is { } scheme
        && text.Length > scheme.Length && text[^1] == '/' && !text.Contains('?') && !text.Any(char.IsControl)
        && IsPlain(text[scheme.Length..^1]);

    /// <summary>The one in which a source stands; null: it stands in none.</summary>
    /// <param name="folders">Each is one.</param>
    /// <param name="source">As a URL names it, decoded.</param>
    public static string? Find(IReadOnlyList<string>? folders, string source) => folders?.FirstOrDefault(
        folder => StartsWith(source, folder) && IsPlain(source[folder.Length..]));

    private static bool StartsWith(string text, string begin) => text.StartsWith(begin, StringComparison.Ordinal);

    // Names that lead elsewhere lead to others' pictures.
    private static bool IsPlain(string path) =>
        Array.TrueForAll(path.Split('/', '\\'), name => name is not ("" or "." or ".."));
}
