using Millrace.Imaging.Dialects;

namespace Millrace.Core.Identity;

/// <summary>
/// Validates and matches the directories in the operator's storage from which a tenant may load source images, for
/// example <c>local:///acme/</c> or <c>s3://acme-pictures/</c>.
/// </summary>
public static class SourceDirectories
{
    /// <summary>A description of the accepted format, for use in messages.</summary>
    public const string FormatDescription =
        "local:///DIRECTORY/, s3://BUCKET/, abs://CONTAINER/ or gs://BUCKET/, with optional subdirectories and a "
        + "trailing slash";

    private const int LengthMax = 1_024;
    private static readonly string[] Schemes = ["local:///", "s3://", "abs://", "gs://"];

    /// <summary>Checks whether the text is a valid directory URL.</summary>
    public static bool IsValid(string? text) =>
        text is { Length: <= LengthMax } && Array.Find(Schemes, scheme => StartsWith(text, scheme)) is { } scheme
        && text.Length > scheme.Length && text[^1] == '/' && !text.Contains('?') && !text.Any(char.IsControl)
        && HasSafeSegments(text[scheme.Length..^1]);

    /// <summary>Returns the directory that contains a source image, or null if none does.</summary>
    /// <param name="folders">Valid directory URLs.</param>
    /// <param name="source">The decoded source URL.</param>
    public static string? Find(IReadOnlyList<string>? folders, string source)
    {
        var url = LocalUrl.RemoveDotSegments(source);
        return folders?.FirstOrDefault(folder => StartsWith(url, folder) && HasSafeSegments(url[folder.Length..]));
    }

    private static bool StartsWith(string text, string begin) => text.StartsWith(begin, StringComparison.Ordinal);

    // Empty, "." and ".." segments could escape the directory and expose other tenants' images.
    private static bool HasSafeSegments(string path) =>
        Array.TrueForAll(path.Split('/', '\\'), name => name is not ("" or "." or ".."));
}
