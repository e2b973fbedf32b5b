using Millrace.Convert;
using Millrace.Core.Objects;
using Millrace.Edge.Delivery.Cache;

namespace Millrace.Move;

/// <summary>
/// The objects that the region's bucket needs: those of the server's local store, and its cached images as entries of
/// the shared cache.
/// </summary>
/// <param name="retention">The retention of the region's shared cache, or zero if it has none.</param>
internal sealed class SourceObjects(SourceServer server, TimeSpan retention, CancellationToken cancel)
{
    // A marker has no file.
    private Dictionary<ObjectKey, (ObjectHead Head, string? Path)> _cached = [];

    /// <inheritdoc cref="SourceServer.Store"/>
    public IObjectStore? Store { get; } = server.Store;

    /// <summary>The parts of the bucket that the copy determines.</summary>
    public IReadOnlyList<string> Prefixes => Store is null ? ExportedImage.Prefixes : [""];

    /// <summary>Names the cached images that stay on the server.</summary>
    public IEnumerable<string> GetNotes()
    {
        var count = ExportedImage.List(server.Stores.Cache).Count(image => !Moves(image));
        if (count == 0) yield break;
        var reason = retention > TimeSpan.Zero ? "are too large for the shared cache" : "need a shared cache";
        yield return $"images that {reason} will be converted again: {Report.Count(count, "cached image")}";
    }

    public async Task<Dictionary<ObjectKey, ObjectHead>> ListAsync()
    {
        var heads = Store is null
            ? []
            : await Store.ListAsync("", null, cancel).ToDictionaryAsync(head => head.Key, cancellationToken: cancel);
        _cached = ExportedImage.List(server.Stores.Cache).Where(Moves).SelectMany(GetObjects)
            .ToDictionary(each => each.Head.Key);
        foreach (var (key, (head, _)) in _cached) heads[key] = head;
        return heads;
    }

    /// <summary>Opens a listed object, or returns null if the server has deleted it.</summary>
    public async Task<StoredObject?> GetAsync(ObjectKey key)
    {
        if (!_cached.TryGetValue(key, out var cached)) return await Store!.GetAsync(key, null, cancel);
        try
        {
            return new(cached.Head, cached.Path is null ? new MemoryStream() : File.OpenRead(cached.Path));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns whether a cached image must be copied again, because its retention began with the copy. The final copy
    /// tolerates a higher age, so that it has nothing to renew after a recent run.
    /// </summary>
    public bool IsAging(ObjectHead copy) => _cached.ContainsKey(copy.Key)
        && TimeProvider.System.GetUtcNow() - copy.ModifiedAt > retention / (server.IsStopped ? 3.5 : 7);

    private static IEnumerable<(ObjectHead Head, string? Path)> GetObjects(ExportedImage image)
    {
        yield return (new(image.Key, image.File.Length, image.File.LastWriteTimeUtc), image.File.FullName);
        foreach (var marker in image.Markers) yield return (new(marker, 0, image.File.LastWriteTimeUtc), null);
    }

    // Without a shared cache, no edge would purge, erase or expire the copies.
    private bool Moves(ExportedImage image) => retention > TimeSpan.Zero && image.FitsSharedCache;
}
