namespace Millrace.StoredOriginals;

/// <summary>Finds the files of originals in a directory whose names can be in another Unicode form.</summary>
internal sealed class LocalNames(string root, StoredNames names)
{
    // For each directory, the existing and the planned entries by their normalized names.
    private readonly Dictionary<string, Dictionary<string, List<string>>> _entries = [];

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
        if (names.GetForms(name).Count() == 1) return [name];
        if (!_entries.TryGetValue(directory, out var entries))
        {
            var existing = Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [];
            _entries[directory] = entries = existing.Select(entry => Path.GetFileName(entry)).GroupBy(names.Normalize)
                .ToDictionary(group => group.Key, group => group.ToList());
        }
        entries.TryAdd(names.Normalize(name), [name]);
        return entries[names.Normalize(name)];
    }
}
