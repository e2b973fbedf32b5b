using Millrace.Core.Objects;

namespace Millrace.Billing.Archive;

/// <summary>
/// The hash chain of archive manifests. Reads the manifests from the archive (cold store) and verifies each one against
/// its predecessor and against a copy of its hash (the marker) in the main object store (hot store).
/// </summary>
internal sealed class ArchiveChain(IObjectStore hot, IObjectStore cold)
{
    private const long ManifestsMax = 1_000_000;
    private readonly List<ArchiveManifest> _manifests = [];
    private readonly List<string> _faults = [];
    private string _head = ArchiveSerializer.NoHash;

    /// <summary>The manifests that could be read, ordered by number.</summary>
    public IReadOnlyList<ArchiveManifest> Manifests => _manifests;

    /// <summary>One error message for each missing or modified manifest.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>Reads and verifies all manifests that have not been read yet.</summary>
    /// <exception cref="ObjectStoreException">A request to the hot or cold store failed.</exception>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        var last = await FindLastNumberAsync(cancellationToken);
        for (long number = _manifests.Count + 1; number <= Math.Min(last, ManifestsMax); number++)
            await ReadAsync(number, cancellationToken);
    }

    /// <summary>Appends a manifest to the chain and saves a copy of its hash in the main object store.</summary>
    /// <returns>False if another process appended a manifest first.</returns>
    /// <exception cref="ObjectStoreException">
    /// A store request failed. The manifest may still have been written.
    /// </exception>
    public async Task<bool> AppendAsync(
        Func<long, string, ArchiveManifest> make, CancellationToken cancellationToken)
    {
        var manifest = make(_manifests.Count + 1, _head);
        var bytes = ArchiveSerializer.Write(manifest);
        if (!await SmallObjects.CreateAsync(
            cold, ArchiveSerializer.GetManifestKey(manifest.Number), bytes, cancellationToken))
        {
            return false;
        }
        _head = SmallObjects.Hash(bytes);
        _manifests.Add(manifest);
        await WriteMarkerAsync(manifest.Number, cancellationToken);
        return true;
    }

    private async Task ReadAsync(long number, CancellationToken cancellationToken)
    {
        var key = ArchiveSerializer.GetManifestKey(number);
        try
        {
            if (await ArchiveSerializer.ReadAsync(cold, number, cancellationToken) is not { } read)
            {
                _faults.Add($"The manifest '{key}' is missing.");
                _head = "";
                return;
            }
            if (_head.Length > 0 && read.Manifest.Previous != _head)
            {
                var before = ArchiveSerializer.GetManifestKey(number - 1);
                _faults.Add($"The manifest hash chain is broken: '{before}' or '{key}' was altered.");
            }
            if (await IsAlteredAsync(number, read.Hash, cancellationToken))
                _faults.Add($"The manifest '{key}' was altered.");
            _manifests.Add(read.Manifest);
            _head = read.Hash;
        }
        catch (InvalidDataException exception)
        {
            _faults.Add(exception.Message);
            _head = "";
        }
    }

    // A missing marker is not an error: the process may have crashed between writing the manifest and the marker.
    private async Task<bool> IsAlteredAsync(long number, string hash, CancellationToken cancellationToken)
    {
        var mark = await SmallObjects.ReadAsync(
            hot, ArchiveSerializer.GetMarkerKey(number), hash.Length, cancellationToken);
        return mark is not null && System.Text.Encoding.ASCII.GetString(mark) != hash;
    }

    private async Task WriteMarkerAsync(long number, CancellationToken cancellationToken) => await hot.PutAsync(
        ArchiveSerializer.GetMarkerKey(number), System.Text.Encoding.ASCII.GetBytes(_head), PutMode.Create,
        cancellationToken);

    private async Task<long> FindLastNumberAsync(CancellationToken cancellationToken)
    {
        var last = 0L;
        await foreach (var head in cold.ListAsync(ArchiveSerializer.ManifestPrefix, null, cancellationToken))
            last = Math.Max(last, ParseNumber(head.Key));
        await foreach (var head in hot.ListAsync("billing/archived/", null, cancellationToken))
            last = Math.Max(last, ParseNumber(head.Key));
        return last;
    }

    private static long ParseNumber(ObjectKey key) =>
        long.TryParse(Path.GetFileNameWithoutExtension(key.ToString()), out var number) ? number : 0;
}
