namespace Millrace.Convert;

/// <summary>
/// A set of input files that must not be overwritten. Files are compared by identity rather than by path.
/// </summary>
internal sealed class InputFileSet
{
    private readonly Dictionary<FileIdentity, string> _paths = [];

    /// <summary>Initializes the set. Paths that do not exist are ignored.</summary>
    public InputFileSet(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            if (FileIdentity.FromPath(path) is { } identity) _paths.TryAdd(identity, path);
        }
    }

    /// <summary>Returns the input file that writing to a path would overwrite, or null if there is none.</summary>
    public string? Find(string path) =>
        FileIdentity.FromPath(path) is { } identity ? _paths.GetValueOrDefault(identity) : null;
}
