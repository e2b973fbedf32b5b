using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// Changes a tree in memory, by copying the nodes on the way to each changed path. Nodes are split when they are full
/// and dropped when they are empty. Not thread-safe.
/// </summary>
internal sealed class TreeEditor(CommitDraft draft, IndexTree tree, IndexNode root)
{
    public IndexNode Root { get; private set; } = root;

    /// <summary>Returns the original at a path, or null if there is none.</summary>
    public async ValueTask<StoredOriginal?> FindAsync(string path, CancellationToken cancellationToken)
    {
        var node = Root;
        while (node.Children.Count > 0)
            node = await ReadAsync(node.Children[node.FindChild(path)], cancellationToken);
        return node.Originals.FirstOrDefault(each => each.Path == path);
    }

    /// <summary>Stores an original at a path, or removes the path if the original is null.</summary>
    public async Task SetAsync(string path, StoredOriginal? original, CancellationToken cancellationToken) =>
        Root = await ToRootAsync(await SetAsync(Root, path, original, cancellationToken), cancellationToken);

    // Returns the zero, one or two nodes that replace the given node.
    private async Task<IndexNode[]> SetAsync(
        IndexNode node, string path, StoredOriginal? original, CancellationToken cancellationToken)
    {
        if (node.Children.Count == 0)
        {
            var originals = node.Originals.Where(each => each.Path != path).ToList();
            if (original is not null) originals.Add(original);
            originals.Sort((left, right) => string.CompareOrdinal(left.Path, right.Path));
            return [.. Split(originals).Select(part => new IndexNode(part, []))];
        }
        var (children, at) = (node.Children.ToList(), node.FindChild(path));
        var parts = await SetAsync(await TakeAsync(children[at], cancellationToken), path, original, cancellationToken);
        children.RemoveAt(at);
        children.InsertRange(at, [.. parts.Select(Add)]);
        return [.. Split(children).Select(part => new IndexNode([], part))];
    }

    private async Task<IndexNode> ToRootAsync(IndexNode[] parts, CancellationToken cancellationToken)
    {
        if (parts is not [var top]) return new([], [.. parts.Select(Add)]);
        while (top.Children is [var only]) top = await TakeAsync(only, cancellationToken);
        return top;
    }

    private static List<T>[] Split<T>(List<T> items) => items.Count switch
    {
        0 => [],
        <= IndexNode.ItemsMax => [items],
        _ => [items[..(items.Count / 2)], items[(items.Count / 2)..]],
    };

    private async ValueTask<IndexNode> ReadAsync(IndexChild child, CancellationToken cancellationToken) =>
        draft.Nodes.GetValueOrDefault(child.Name) ?? await tree.ReadAsync(draft.Tenant, child.Name, cancellationToken);

    // Returns a node that is about to be replaced.
    private async ValueTask<IndexNode> TakeAsync(IndexChild child, CancellationToken cancellationToken)
    {
        if (draft.Nodes.Remove(child.Name, out var node)) return node;
        node = await tree.ReadAsync(draft.Tenant, child.Name, cancellationToken);
        draft.Discard(OriginalKeys.Node(draft.Tenant, child.Name), node.EstimateBytes());
        return node;
    }

    private IndexChild Add(IndexNode node)
    {
        var name = draft.CreateName();
        draft.Nodes.Add(name, node);
        return new(node.GetFirstPath(), name);
    }
}
