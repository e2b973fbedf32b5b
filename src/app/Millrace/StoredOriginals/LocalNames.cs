using Millrace.Core.Originals;

namespace Millrace.StoredOriginals;

/// <summary>
/// Finds the files of originals in a directory whose names can be in another Unicode form or, on a disk that ignores
/// case, in another case. Paths that name the same file have the same result.
/// </summary>
internal sealed class LocalNames(string root, StoredNames names)
{
    private static readonly EnumerationOptions Listable =
        new() { AttributesToSkip = FileAttributes.None, IgnoreInaccessible = true };

    // For each directory, the existing and the planned entries by their folded names.
    private readonly Dictionary<string, Dictionary<string, List<string>>> _entries = [];
    private readonly Dictionary<(string Directory, string Name), List<string>> _spellings = [];

    /// <summary>Returns the existing file for a relative path, or else the file to create.</summary>
    /// <exception cref="InvalidDataException">Two files match the path.</exception>
    public string Resolve(string path)
    {
        var segments = path.Split('/');
        var directory = segments[..^1].Aggregate(root, (parent, segment) =>
        {
            var spellings = GetSpellings(parent, segment);
            return Path.Join(parent, spellings.Contains(segment) ? segment : spellings[0]);
        });
        return GetSpellings(directory, segments[^1]) is [var name]
            ? Path.Join(directory, name)
            : throw new InvalidDataException(OriginalsConnection.TwinError);
    }

    private List<string> GetSpellings(string directory, string name)
    {
        if (_spellings.TryGetValue((directory, name), out var known)) return known;
        return _spellings[(directory, name)] = FindSpellings(directory, name);
    }

    private List<string> FindSpellings(string directory, string name)
    {
        var similar = GetSimilarEntries(directory, name);
        var forms = similar.FindAll(entry => names.Normalize(entry) == names.Normalize(name));
        if (forms.Count > 0) return forms;
        if (similar.Find(entry => IsSameEntry(directory, entry, name)) is { } same) return [same];
        similar.Add(name);
        return [name];
    }

    private List<string> GetSimilarEntries(string directory, string name)
    {
        if (!_entries.TryGetValue(directory, out var entries))
        {
            var existing = Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory, "*", Listable) : [];
            _entries[directory] = entries = existing.Select(entry => Path.GetFileName(entry)).GroupBy(Fold)
                .ToDictionary(group => group.Key, group => group.ToList());
        }
        entries.TryAdd(Fold(name), []);
        return entries[Fold(name)];
    }

    private static string Fold(string name) => OriginalPath.Normalize(name).ToUpperInvariant();

    // Each file system has its own rules, so the disk decides. If the entry is only planned, a temporary one is used.
    private static bool IsSameEntry(string directory, string entry, string unlisted)
    {
        if (Path.Exists(Path.Join(directory, entry))) return Path.Exists(Path.Join(directory, unlisted));
        while (!Directory.Exists(directory)) directory = Path.GetDirectoryName(directory)!;
        var probe = Directory.CreateDirectory(Path.Join(directory, $".millrace-{Path.GetRandomFileName()}"));
        try
        {
            var planned = probe.CreateSubdirectory(entry);
            var isSame = Path.Exists(Path.Join(probe.FullName, unlisted));

            // A recursive deletion fails on some FUSE disks.
            planned.Delete();
            return isSame;
        }
        finally
        {
            probe.Delete();
        }
    }
}
