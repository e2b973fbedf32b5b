using Millrace.Hosting;

namespace Millrace.Convert;

/// <summary>
/// What is in a folder and the folders in it, each in the order of its path. Files that systems leave in every folder
/// are skipped.
/// </summary>
/// <param name="Images">Files that can be read, by their first bytes, and those that are named as pictures.</param>
/// <param name="Others">What is neither.</param>
internal sealed record FolderContent(IReadOnlyList<string> Images, IReadOnlyList<string> Others)
{
    private const int NamedMax = 10;

    // macOS puts what it knows of photo.jpg beside it, as ._photo.jpg.
    private const string Companion = "._";
    private static readonly string[] OfSystems = ["Thumbs.db", "desktop.ini"];

    /// <summary>What the command ends with when nothing failed.</summary>
    public int Result => Others.Count == 0 ? ExitCode.Done : ExitCode.Failed;

    /// <summary>Looks at every file.</summary>
    /// <param name="root">The folder.</param>
    /// <param name="target">
    /// Where results go, whatever path leads there: what is in it is left out, unless it is the same folder.
    /// </param>
    public static FolderContent Of(string root, string target)
    {
        // Folders are named without it when they are walked up.
        root = Path.TrimEndingDirectorySeparator(root);
        var results = FileIdentity.Of(target);
        var isApart = results is not null && results != FileIdentity.Of(root);
        var isResults = new Dictionary<string, bool>(StringComparer.Ordinal) { [root] = false };
        var files = Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories)
            .Where(path => !isApart || !IsIn(Path.GetDirectoryName(path)!))
            .Order(StringComparer.Ordinal)
            .ToLookup(IsImage);
        return new FolderContent([.. files[true]], [.. files[false].Where(path => !IsOfSystem(path))]);

        bool IsIn(string folder)
        {
            if (isResults.TryGetValue(folder, out var known)) return known;
            return isResults[folder] = FileIdentity.Of(folder) == results || IsIn(Path.GetDirectoryName(folder)!);
        }
    }

    /// <summary>Says on stderr what is left out, as it is no image.</summary>
    public void TellOthers()
    {
        if (Others.Count == 0) return;
        var more = Others.Count > NamedMax ? $" and {Others.Count - NamedMax} more" : "";
        Console.Error.WriteLine(
            $"left out, as no image: {string.Join(", ", Others.Take(NamedMax).Select(path => $"'{path}'"))}{more}");
    }

    private static bool IsImage(string path) =>
        (PictureNames.IsPicture(Path.GetExtension(path)) && !IsCompanion(path)) || ImageFile.FormatOf(path) is not null;

    private static bool IsCompanion(string path) =>
        Path.GetFileName(path).StartsWith(Companion, StringComparison.Ordinal);

    private static bool IsOfSystem(string path) => Path.GetFileName(path) is var name
        && (name.StartsWith('.') || OfSystems.Contains(name, StringComparer.OrdinalIgnoreCase));
}
