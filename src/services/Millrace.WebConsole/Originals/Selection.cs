namespace Millrace.WebConsole.Originals;

/// <summary>The selected originals and folders.</summary>
internal sealed class Selection
{
    private readonly SortedSet<string> _paths = new(StringComparer.Ordinal);
    private string? _previous;

    public IReadOnlyCollection<string> Paths => _paths;

    /// <summary>Returns the paths that are not inside a selected folder, as results of a search can be.</summary>
    public IReadOnlyList<string> GetOutermost()
    {
        List<string> outermost = [];
        foreach (var path in _paths)
        {
            var isInside = outermost is [.., [.., '/'] folder] && path.StartsWith(folder, StringComparison.Ordinal);
            if (!isInside) outermost.Add(path);
        }
        return outermost;
    }

    public bool Contains(string path) => _paths.Contains(path);

    public void Set(IEnumerable<LibraryEntry> entries, bool isSelected)
    {
        if (isSelected) _paths.UnionWith(entries.Select(entry => entry.Path));
        else _paths.ExceptWith(entries.Select(entry => entry.Path));
    }

    /// <summary>Changes one entry, or the range from the previously changed entry to it.</summary>
    public void Set(List<LibraryEntry> order, LibraryEntry entry, bool isSelected, bool isRange)
    {
        var (from, to) = (order.FindIndex(each => each.Path == _previous), order.IndexOf(entry));
        Set(isRange && from >= 0 ? order[Math.Min(from, to)..(Math.Max(from, to) + 1)] : [entry], isSelected);
        _previous = entry.Path;
    }
}
