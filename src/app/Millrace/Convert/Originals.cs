namespace Millrace.Convert;

/// <summary>Files that are read, known by what they are and not by their paths: none of them is written over.</summary>
internal sealed class Originals
{
    private readonly Dictionary<FileIdentity, string> _paths = [];

    /// <summary>Those of these paths that exist.</summary>
    public Originals(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            if (FileIdentity.Of(path) is { } identity) _paths.TryAdd(identity, path);
        }
    }

    /// <summary>The original that a result written to a path would replace; null when it is none.</summary>
    public string? At(string path) =>
        FileIdentity.Of(path) is { } identity ? _paths.GetValueOrDefault(identity) : null;
}
