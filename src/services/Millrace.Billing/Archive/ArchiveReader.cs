using Millrace.Billing.Raw;
using Millrace.Core.Objects;

namespace Millrace.Billing.Archive;

/// <summary>Verifies the archive and restores archived days to the hot store.</summary>
internal sealed class ArchiveReader(IObjectStore hot, ColdStore cold)
{
    /// <summary>Verifies the hashes of all manifests and volumes.</summary>
    /// <param name="onDay">Optional progress callback, invoked with each day before its volumes are read.</param>
    /// <returns>One message for each missing or modified object. Empty if the archive is intact.</returns>
    /// <exception cref="ObjectStoreException">The hot or cold store is unavailable.</exception>
    public async Task<IReadOnlyList<string>> VerifyAsync(Action<string>? onDay, CancellationToken cancellationToken)
    {
        var chain = await ReadChainAsync(cancellationToken);
        var faults = new List<string>(chain.Faults);
        foreach (var manifest in chain.Manifests)
        {
            onDay?.Invoke(manifest.Day);
            foreach (var volume in manifest.Volumes)
                faults.AddRange(await VolumeReader.ReadAsync(cold.Objects, volume, take: null, cancellationToken));
        }
        return faults;
    }

    /// <summary>
    /// Restores the segments of a date range to their original keys. Existing objects are not overwritten.
    /// </summary>
    /// <param name="first">The first day, for example <c>2026-08-01</c>.</param>
    /// <param name="last">The last day (inclusive).</param>
    /// <param name="sources">The readable stores. The segments of other stores are reported and skipped.</param>
    /// <returns>The number of objects that were restored or already present, and any error messages.</returns>
    /// <exception cref="ObjectStoreException">The hot or cold store is unavailable.</exception>
    public async Task<(int Restored, IReadOnlyList<string> Faults)> RestoreAsync(
        string first, string last, IReadOnlyList<UsageSource> sources, CancellationToken cancellationToken)
    {
        var chain = await ReadChainAsync(cancellationToken);
        var (restored, faults) = (0, new List<string>(chain.Faults));
        var days = chain.Manifests.Where(manifest =>
            string.CompareOrdinal(manifest.Day, first) >= 0 && string.CompareOrdinal(manifest.Day, last) <= 0).ToList();
        if (days.Count == 0) faults.Add($"The archive contains no data from {first} to {last}.");
        foreach (var volume in days.SelectMany(manifest => manifest.Volumes))
        {
            faults.AddRange(await VolumeReader.ReadAsync(cold.Objects, volume, PutAsync, cancellationToken));
        }
        return (restored, [.. faults.Distinct()]);

        async Task PutAsync(ArchiveFile file, byte[] bytes)
        {
            var source = UsageSource.FromKey(file.Key);
            if (!sources.Contains(source))
                faults.Add($"The usage of region {source.Name} was not restored because its store cannot be read.");
            else if (await SmallObjects.CreateAsync(hot, ObjectKey.Parse(file.Key), bytes, cancellationToken))
                restored++;
            else
                faults.Add($"'{file.Key}' was not restored because the object store has a different version of it.");
        }
    }

    /// <summary>Reads and verifies the manifest chain without reading the volumes.</summary>
    public async Task<ArchiveChain> ReadChainAsync(CancellationToken cancellationToken)
    {
        var chain = new ArchiveChain(hot, cold.Objects);
        await chain.ReadAsync(cancellationToken);
        return chain;
    }
}
