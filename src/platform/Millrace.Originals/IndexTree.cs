using System.Runtime.CompilerServices;
using Millrace.Core.Buffers;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>Searches the tree of a commit, and caches its immutable nodes. Thread-safe.</summary>
internal sealed class IndexTree(IObjectStore store)
{
    private static readonly long CacheBytesMax = ProcessMemory.Limit(64L << 20, divisor: 16);

    private readonly GenerationCache<IndexNode> _nodes = new(CacheBytesMax, node => node.EstimateBytes());

    public async ValueTask<StoredOriginal?> FindAsync(
        string tenant, IndexNode node, string path, CancellationToken cancellationToken)
    {
        while (node.Children.Count > 0)
            node = await ReadAsync(tenant, node.Children[node.FindChild(path)].Name, cancellationToken);
        return node.Originals.FirstOrDefault(each => each.Path == path);
    }

    /// <summary>Lists the originals from the given path to the end, reading nodes on demand.</summary>
    public async IAsyncEnumerable<StoredOriginal> ListAsync(
        string tenant, IndexNode node, string first, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var original in node.Originals.Where(each => string.CompareOrdinal(each.Path, first) >= 0))
            yield return original;
        foreach (var child in node.Children.Skip(node.FindChild(first)))
        {
            var subtree = await ReadAsync(tenant, child.Name, cancellationToken);
            await foreach (var original in ListAsync(tenant, subtree, first, cancellationToken)) yield return original;
        }
    }

    /// <summary>Lists the originals before the given path in descending order, reading nodes on demand.</summary>
    public async IAsyncEnumerable<StoredOriginal> ListBackwardAsync(
        string tenant, IndexNode node, string end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var original in node.Originals.Where(each => string.CompareOrdinal(each.Path, end) < 0).Reverse())
            yield return original;
        foreach (var child in node.Children.Take(node.FindChild(end) + 1).Reverse())
        {
            var subtree = await ReadAsync(tenant, child.Name, cancellationToken);
            await foreach (var original in ListBackwardAsync(tenant, subtree, end, cancellationToken))
                yield return original;
        }
    }

    // A name contains the random ID of its commit, so it is unique across tenants.
    public async ValueTask<IndexNode> ReadAsync(string tenant, string name, CancellationToken cancellationToken)
    {
        if (_nodes.Find(name) is { } cached) return cached;
        var key = OriginalKeys.Node(tenant, name);
        var node = await store.ReadJsonAsync(key, IndexJson.Default.IndexNode, cancellationToken)
            ?? throw IndexObjects.Missing(key);
        _nodes.Set(name, node);
        return node;
    }

    public async Task WriteAsync(string tenant, string name, IndexNode node, CancellationToken cancellationToken)
    {
        await store.WriteJsonAsync(
            OriginalKeys.Node(tenant, name), node, IndexJson.Default.IndexNode, PutMode.Create, cancellationToken);
        _nodes.Set(name, node);
    }
}
