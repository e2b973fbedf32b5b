namespace Millrace.Convert;

/// <summary>
/// A set of input files that must not be overwritten. Files are compared by identity rather than by path.
/// </summary>
internal sealed class Originals
{
    private readonly Dictionary<FileIdentity, string> _paths = [];

    /// <summary>Initializes the set. Paths that do not exist are ignored.</summary>
    public Originals(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            if (FileIdentity.Of(path) is { } identity) _paths.TryAdd(identity, path);
        }
    }

    /// <summary>Returns the input file that writing to a path would overwrite, or null if there is none.</summary>
    public string? At(string path) =>
        FileIdentity.Of(path) is { } identity ? _paths.GetValueOrDefault(identity) : null;
}
