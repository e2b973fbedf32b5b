using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>A selected original or entry of the trash. The property names are stored.</summary>
/// <param name="TrashId">The ID of the entry, or null for a live original.</param>
public sealed record ErasedFile(StoredOriginal Original, string? TrashId);

/// <summary>The files that one commit removes.</summary>
public sealed record ErasureBatch(Guid Id, IReadOnlyList<ErasedFile> Files);

/// <summary>
/// Removes selected files from a library, and keeps what the index forgets: each batch until its caches are purged, and
/// its hashes, which lead to jobs and events. Regions that share the library share the journal. Methods throw
/// <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
/// <param name="name">The <see cref="OriginalSelection.Hash"/> of the selection.</param>
public sealed class ErasureJournal(OriginalLibrary library, string tenant, string name)
{
    private const int ConcurrencyMax = 16;

    private readonly IObjectStore _store = library.Store;
    private readonly string _batches = $"{ErasureMarks.GetPrefix(tenant)}{name}.batches/";
    private readonly string _hashes = $"{ErasureMarks.GetPrefix(tenant)}{name}.hashes/";

    /// <summary>Lists the names of a tenant's journals.</summary>
    public static IAsyncEnumerable<string> ListAsync(
        OriginalLibrary library, string tenant, CancellationToken cancellationToken)
    {
        var prefix = ErasureMarks.GetPrefix(tenant);
        return library.Store.ListAsync(prefix, null, cancellationToken)
            .Select(head => head.Key.ToString()[prefix.Length..]).Where(rest => rest.Contains('/'))
            .Select(rest => rest.Split('.')[0]).Distinct();
    }

    /// <summary>Records files before <see cref="RemoveAsync"/> removes them.</summary>
    public async Task<ErasureBatch> OpenBatchAsync(IReadOnlyList<ErasedFile> files, CancellationToken cancellationToken)
    {
        var batch = new ErasureBatch(new(RandomNumberGenerator.GetBytes(16)), files);
        string[] hashes = [.. files.Select(file => file.Original.Sha256)];
        await _store.WriteJsonAsync(
            GetKey(_hashes, batch.Id), hashes, ErasureJson.Default.StringArray, PutMode.Replace, cancellationToken);
        await _store.WriteJsonAsync(
            GetKey(_batches, batch.Id), batch, ErasureJson.Default.ErasureBatch, PutMode.Replace, cancellationToken);
        return batch;
    }

    /// <summary>Returns a batch that has not been closed, or null if there is none.</summary>
    public async Task<ErasureBatch?> FindOpenBatchAsync(CancellationToken cancellationToken)
    {
        await foreach (var head in _store.ListAsync(_batches, null, cancellationToken))
        {
            var batch = await _store.ReadJsonAsync(head.Key, ErasureJson.Default.ErasureBatch, cancellationToken);
            if (batch is not null) return batch;
        }
        return null;
    }

    /// <summary>Removes a batch from the index and deletes its files. This can be repeated.</summary>
    /// <returns>The number of files that the index still listed.</returns>
    public async Task<int> RemoveAsync(ErasureBatch batch, CancellationToken cancellationToken)
    {
        var removed = 0;
        await library.Trash.EditAsync(tenant, async (editor, trash, canceled) =>
        {
            removed = 0;
            foreach (var file in batch.Files)
            {
                var wasListed = file.TrashId is { } id
                    ? await trash.EraseAsync(id, canceled)
                    : await editor.EraseAsync(file.Original, canceled);
                if (wasListed) removed++;
            }
            return removed;
        });
        var files = batch.Files.Select(file => OriginalKeys.Content(tenant, file.Original.Version));
        await LeftoverFiles.DeleteAsync(_store, files, cancellationToken);
        return removed;
    }

    /// <summary>Forgets the paths of a batch. Call this when its cached results are gone.</summary>
    public Task CloseBatchAsync(ErasureBatch batch, CancellationToken cancellationToken) =>
        _store.DeleteAsync(GetKey(_batches, batch.Id), cancellationToken);

    /// <summary>Returns the SHA-256 hashes of the files in all batches.</summary>
    public async Task<HashSet<string>> ReadHashesAsync(CancellationToken cancellationToken)
    {
        HashSet<string> hashes = [];
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken };
        var heads = _store.ListAsync(_hashes, null, cancellationToken);
        await Parallel.ForEachAsync(heads, options, async (head, canceled) =>
        {
            var stored = await _store.ReadJsonAsync(head.Key, ErasureJson.Default.StringArray, canceled);
            lock (hashes) hashes.UnionWith(stored ?? []);
        });
        return hashes;
    }

    /// <summary>Deletes the hashes that were recorded before a time.</summary>
    public async Task DeleteHashesAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        await foreach (var head in _store.ListAsync(_hashes, null, cancellationToken))
        {
            if (head.ModifiedAt < before) await _store.DeleteAsync(head.Key, cancellationToken);
        }
    }

    private static ObjectKey GetKey(string prefix, Guid id) => ObjectKey.Parse($"{prefix}{id:N}");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ErasureBatch))]
[JsonSerializable(typeof(TallyEntry))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class ErasureJson : JsonSerializerContext;
