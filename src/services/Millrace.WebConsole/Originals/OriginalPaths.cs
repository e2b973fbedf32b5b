using Millrace.Core.Originals;

namespace Millrace.WebConsole.Originals;

/// <summary>Builds the URLs of originals and folders. The path of a folder is empty or ends in a slash.</summary>
internal static class OriginalPaths
{
    public static string GetApiPath(string path) =>
        "v1/originals/" + string.Join('/', path.Split('/').Select(Uri.EscapeDataString));

    public static string GetSource(string path) => OriginalPath.SourcePrefix + path;

    public static string GetListPath(string prefix, int limit, string? cursor = null) =>
        FormattableString.Invariant($"v1/originals?prefix={Uri.EscapeDataString(prefix)}&limit={limit}")
        + (string.IsNullOrEmpty(cursor) ? "" : "&cursor=" + cursor);

    /// <summary>Returns the console's page for an original or a folder.</summary>
    public static string GetPage(string path) => path.Length == 0 ? "originals"
        : (IsFolder(path) ? "originals?folder=" : "originals/file?path=") + Uri.EscapeDataString(path);

    public static string GetTrashPage(string folder) =>
        "originals/trash" + (folder.Length == 0 ? "" : "?folder=" + Uri.EscapeDataString(folder));

    public static bool IsFolder(string path) => path.Length == 0 || path.EndsWith('/');

    /// <summary>Returns whether a path is inside a folder, at any depth and in any Unicode form.</summary>
    public static bool IsBelow(string path, string folder) => IsFolder(folder)
        && OriginalPath.Normalize(GetParent(path)).StartsWith(OriginalPath.Normalize(folder), StringComparison.Ordinal);

    /// <summary>Returns the folder that contains an original or a folder.</summary>
    public static string GetParent(string path) => path[..(path.TrimEnd('/').LastIndexOf('/') + 1)];

    /// <summary>Returns the last segment of a path. That of a folder keeps its slash.</summary>
    public static string GetName(string path) => path[GetParent(path).Length..];

    /// <summary>Turns what a user has typed into the path of a folder.</summary>
    public static string ToFolder(string? text) => string.Concat(
        (text ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries).Select(segment => segment + "/"));
}
