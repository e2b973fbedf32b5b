using System.CommandLine;
using System.Runtime.InteropServices;

namespace Millrace.Convert;

/// <summary>A directory that a command writes into. Detects the links that lead out of it. Not thread-safe.</summary>
internal sealed partial class TargetDirectory(string root)
{
    private const int PathBytesMax = 4096; // PATH_MAX

    private readonly Dictionary<string, string> _resolved = [];

    public static Option<bool> FollowLinks { get; } = new("--follow-links")
    {
        Description = "Allow changing files outside the output directory through symbolic links.",
    };

    /// <summary>
    /// Returns the file that writing to a path creates or replaces. Writing replaces a link at the end of a path, so
    /// only the links among its directories are resolved.
    /// </summary>
    public string Resolve(string file) =>
        Path.Join(ResolveDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!), Path.GetFileName(file));

    /// <summary>Returns an error message if writing to a path would change a file outside the directory.</summary>
    public string? FindEscapeError(string file)
    {
        var inside = ResolveDirectory(Path.TrimEndingDirectorySeparator(Path.GetFullPath(root))).TrimEnd('/') + "/";
        return Resolve(file) is var real && real.StartsWith(inside, StringComparison.Ordinal)
            ? null
            : $"A link leads to '{real}', which is outside '{root}'. To write there, add {FollowLinks.Name}.";
    }

    /// <summary>Returns an error message if any path leads to an existing file outside the directory.</summary>
    public string? FindReplacementError(IEnumerable<string> files) =>
        files.Where(File.Exists).Select(FindEscapeError).FirstOrDefault(error => error is not null);

    // A directory that does not exist yet is created in its resolved parent.
    private string ResolveDirectory(string directory)
    {
        if (_resolved.TryGetValue(directory, out var known)) return known;
        return _resolved[directory] = GetRealPath(directory)
            ?? Path.Join(ResolveDirectory(Path.GetDirectoryName(directory)!), Path.GetFileName(directory));
    }

    private static unsafe string? GetRealPath(string path)
    {
        var buffer = stackalloc byte[PathBytesMax];
        return Marshal.PtrToStringUTF8(realpath(path, buffer));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial nint realpath(string path, byte* resolved);
}
