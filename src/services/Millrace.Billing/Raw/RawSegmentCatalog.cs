using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Raw;

/// <summary>
/// Lists raw usage segments in the object store. A segment is visible only after its manifest is stored.
/// </summary>
internal sealed class RawSegmentCatalog(IObjectStore store, BillingOptions options)
{
    private const string ManifestSuffix = ".json";
    private const int RegionsMax = 1_000;

    // Manifests are immutable, so each is read only once per process. Entries are evicted when their segment is sealed.
    private readonly Dictionary<ObjectKey, FoundSegment> _known = [];

    /// <summary>
    /// Lists the usage segments that have a manifest, ordered by key. A segment is listed even if its data file is
    /// missing.
    /// </summary>
    /// <param name="from">The first day to list.</param>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public async Task<List<RawSegment>> ListAsync(
        UsageSource source, DateTimeOffset from, CancellationToken cancellationToken)
    {
        var segments = new List<RawSegment>();
        await foreach (var region in ListRegionsAsync(source.KeyPrefix + UsageKeys.Raw, cancellationToken))
            await ListAsync(region, from, segments, cancellationToken);
        return segments;
    }

    /// <summary>Reads the manifests of the specified segments and evicts all other manifests from the cache.</summary>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public async Task<List<FoundSegment>> ReadAsync(
        IReadOnlyCollection<RawSegment> segments, CancellationToken cancellationToken)
    {
        var current = segments.Select(segment => segment.Key).ToHashSet();
        foreach (var key in _known.Keys.Where(key => !current.Contains(key)).ToList()) _known.Remove(key);
        var missing = segments.Where(segment => !_known.ContainsKey(segment.Key)).ToList();
        var read = new FoundSegment[missing.Count];
        await BoundedParallel.RunAsync(
            missing.Count, options.StoreParallelism,
            async (index, token) => read[index] = await ReadAsync(missing[index], token), cancellationToken);
        foreach (var found in read) _known[found.Segment.Key] = found;
        return [.. segments.Select(segment => _known[segment.Key])];
    }

    private async IAsyncEnumerable<string> ListRegionsAsync(
        string root, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ObjectKey? after = null;
        for (var count = 0; count < RegionsMax; count++)
        {
            if (await GetFirstKeyAsync(root, after, cancellationToken) is not { } key) yield break;
            var text = key.ToString();
            var region = text[..(text.IndexOf('/', root.Length) + 1)];
            yield return region;

            // A tilde sorts after every character of a date partition, so the next key belongs to the next region.
            after = ObjectKey.Parse(region + "~");
        }
        throw new InvalidDataException($"There are more than {RegionsMax} regions under {root}.");
    }

    private async Task<ObjectKey?> GetFirstKeyAsync(
        string prefix, ObjectKey? after, CancellationToken cancellationToken)
    {
        await foreach (var head in store.ListAsync(prefix, after, cancellationToken)) return head.Key;
        return null;
    }

    private async Task ListAsync(
        string region, DateTimeOffset from, List<RawSegment> segments, CancellationToken cancellationToken)
    {
        // The start key is inside the day's directory. Given the name of the directory, SeaweedFS would skip the day.
        var after = ObjectKey.Parse(FormattableString.Invariant($"{region}date={from.UtcDateTime:yyyy-MM-dd}/-"));

        // A manifest's key is its segment's key plus a suffix, so the manifest is listed directly after the segment.
        await foreach (var head in store.ListAsync(region, after, cancellationToken))
        {
            var text = head.Key.ToString();
            if (!text.EndsWith(ManifestSuffix, StringComparison.Ordinal)) continue;
            if (RawSegment.TryParse(ObjectKey.Parse(text[..^ManifestSuffix.Length])) is { } segment)
                segments.Add(segment);
        }
    }

    private async Task<FoundSegment> ReadAsync(RawSegment segment, CancellationToken cancellationToken)
    {
        var key = UsageKeys.Manifest(segment.Key);
        var text = await SmallObjects.ReadAsync(store, key, UsageSerializer.BytesMax, cancellationToken);
        if (text is null) return new(segment, null, $"The manifest '{key}' was listed but no longer exists.");
        var manifest = UsageSerializer.ReadManifest(text);
        return manifest.IsSuccess
            ? Validate(segment, manifest.Value)
            : new(segment, null, $"'{key}': {manifest.Error}");
    }

    private static FoundSegment Validate(RawSegment segment, UsageManifest manifest)
    {
        var isOfIt = manifest.Recorder == segment.Recorder && manifest.Epoch == segment.Epoch
            && manifest.First == segment.First && manifest.Last == segment.Last;
        if (!isOfIt) return new(segment, manifest, $"The manifest of '{segment.Key}' describes a different segment.");
        if (manifest.Schema != UsageColumns.Version)
        {
            var schema = $"schema version {manifest.Schema}, which is not supported";
            return new(segment, manifest, $"The segment '{segment.Key}' has {schema}.");
        }
        var isOfHour = manifest.EarliestAt >= segment.Hour && manifest.LatestAt < segment.Hour.AddHours(1);
        return new(segment, manifest, isOfHour ? null : $"'{segment.Key}' contains records from outside its hour.");
    }
}
