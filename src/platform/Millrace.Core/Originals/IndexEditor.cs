using System.Globalization;

namespace Millrace.Core.Originals;

/// <summary>
/// Prepares the successor of a commit in memory, by copying the nodes on the way to each changed path. Nodes are split
/// when they are full and dropped when they are empty. Not thread-safe.
/// </summary>
/// <param name="id">The ID of the new commit.</param>
internal sealed class IndexEditor(string tenant, IndexCommit basis, Guid id, IndexTree tree)
{
    private readonly Dictionary<string, IndexNode> _added = new(StringComparer.Ordinal);
    private readonly List<string> _garbage = [];
    private IndexNode _root = basis.Root;
    private long _bytes = basis.Bytes;
    private long _peak = basis.Bytes;
    private long _count = basis.Count;
    private long _garbageBytes = basis.GarbageBytes + basis.Root.EstimateBytes();
    private int _names;

    /// <summary>The nodes that must be stored before the commit, by name.</summary>
    public IReadOnlyDictionary<string, IndexNode> AddedNodes => _added;

    /// <summary>The time at which the first of the applied uploads began, or null if there is none.</summary>
    public DateTimeOffset? OldestUpload { get; private set; }

    /// <summary>Applies a change if its conditions are met.</summary>
    public async Task<WriteResult> ApplyAsync(OriginalChange change, CancellationToken cancellationToken)
    {
        var current = await FindAsync(change.Path, cancellationToken);
        var result = change.Evaluate(current, _bytes);
        if (result.Status != WriteStatus.Written) return result;
        if (change.MovedFrom is { } source)
        {
            if ((await FindAsync(source.Path, cancellationToken))?.Version != source.Version)
                return result with { Status = WriteStatus.NotFound, After = current };
            await ReplaceAsync(source, change with { Path = source.Path, Original = null }, cancellationToken);
        }
        await ReplaceAsync(current, change, cancellationToken);
        _garbage.Add(OriginalKeys.Change(tenant, change.Id).ToString());
        _peak = Math.Max(_peak, _bytes);
        return result;
    }

    /// <summary>Removes all originals. The caller must delete their objects.</summary>
    public void Clear() => (_root, _bytes, _count) = (IndexNode.Empty, 0, 0);

    /// <summary>Returns the commit. If it names a new history, the caller must store that object first.</summary>
    public IndexCommit Build(DateTimeOffset now)
    {
        var today = new StoredBytesDay(DateOnly.FromDateTime(now.UtcDateTime), _peak, _bytes);
        var history = basis.History;
        // The clock of the previous writer may be ahead of this one.
        if (today.Day <= basis.Today.Day)
        {
            today = new(basis.Today.Day, Math.Max(basis.Today.Peak, _peak), _bytes);
        }
        else if (basis.Number > 0)
        {
            if (history is not null) _garbage.Add(OriginalKeys.Node(tenant, history).ToString());
            history = CreateName();
        }
        return new(basis.Number + 1, id, now, _root, _count, today, history, _garbage, _garbageBytes);
    }

    private async Task ReplaceAsync(StoredOriginal? current, OriginalChange change, CancellationToken cancellationToken)
    {
        _root = await ToRootAsync(await SetAsync(_root, change, cancellationToken), cancellationToken);
        if (current is not null)
        {
            _garbage.Add(OriginalKeys.Content(tenant, current.Version).ToString());
            (_bytes, _count, _garbageBytes) = (_bytes - current.Bytes, _count - 1, _garbageBytes + current.Bytes);
        }
        if (change.Original is { } added)
        {
            (_bytes, _count) = (_bytes + added.Bytes, _count + 1);
            OldestUpload = OldestUpload < added.ModifiedAt ? OldestUpload : added.ModifiedAt;
        }
    }

    private ValueTask<StoredOriginal?> FindAsync(string path, CancellationToken cancellationToken)
    {
        // Only new nodes can refer to new nodes.
        var node = _root;
        while (node.Children.Count > 0 && _added.TryGetValue(node.Children[node.FindChild(path)].Name, out var child))
            node = child;
        return tree.FindAsync(tenant, node, path, cancellationToken);
    }

    // Returns the zero, one or two nodes that replace the given node.
    private async Task<IndexNode[]> SetAsync(IndexNode node, OriginalChange change, CancellationToken cancellationToken)
    {
        if (node.Children.Count == 0)
        {
            var originals = node.Originals.Where(each => each.Path != change.Path).ToList();
            if (change.Original is { } added) originals.Add(added);
            originals.Sort((left, right) => string.CompareOrdinal(left.Path, right.Path));
            return [.. Split(originals).Select(part => new IndexNode(part, []))];
        }
        var (children, at) = (node.Children.ToList(), node.FindChild(change.Path));
        var parts = await SetAsync(await TakeAsync(children[at], cancellationToken), change, cancellationToken);
        children.RemoveAt(at);
        children.InsertRange(at, [.. parts.Select(Add)]);
        return [.. Split(children).Select(part => new IndexNode([], part))];
    }

    private async Task<IndexNode> ToRootAsync(IndexNode[] parts, CancellationToken cancellationToken)
    {
        if (parts is not [var root]) return new([], [.. parts.Select(Add)]);
        while (root.Children is [var only]) root = await TakeAsync(only, cancellationToken);
        return root;
    }

    private static List<T>[] Split<T>(List<T> items) => items.Count switch
    {
        0 => [],
        <= IndexNode.ItemsMax => [items],
        _ => [items[..(items.Count / 2)], items[(items.Count / 2)..]],
    };

    // Returns a node that is about to be replaced.
    private async ValueTask<IndexNode> TakeAsync(IndexChild child, CancellationToken cancellationToken)
    {
        if (_added.Remove(child.Name, out var node)) return node;
        _garbage.Add(OriginalKeys.Node(tenant, child.Name).ToString());
        node = await tree.ReadAsync(tenant, child.Name, cancellationToken);
        _garbageBytes += node.EstimateBytes();
        return node;
    }

    private IndexChild Add(IndexNode node)
    {
        var name = CreateName();
        _added.Add(name, node);
        return new(node.GetFirstPath(), name);
    }

    private string CreateName() =>
        OriginalKeys.GetNodeNamePrefix(basis.Number + 1, id) + (_names++).ToString(CultureInfo.InvariantCulture);
}

/// <summary>An upload or a deletion.</summary>
/// <param name="Id">The ID of the change, which is also the version of an uploaded original.</param>
/// <param name="Original">The new original, whose content has been stored, or null for a deletion.</param>
/// <param name="MovedFrom">An original that the change also deletes, or null.</param>
internal sealed record OriginalChange(
    Guid Id, string Path, StoredOriginal? Original, WriteConditions Conditions, StoredOriginal? MovedFrom = null)
{
    // A move does not increase the stored bytes, so it is allowed above the limit.
    public WriteResult Evaluate(StoredOriginal? current, long storedBytes) =>
        (MovedFrom is null ? Conditions : Conditions with { StoredBytesMax = null })
            .Evaluate(current, Original, storedBytes);
}
