using System.Runtime.CompilerServices;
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
/// Erases some of a tenant's originals, with their trash, from one library. A journal keeps what the index forgets, so
/// that a repetition after a crash still finds their cached results and jobs: each batch until its caches are purged,
/// and its hashes until the end. Methods throw <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
public sealed class OriginalErasure(OriginalLibrary library, string tenant, OriginalSelection selection)
{
    private const int BatchSize = 200;
    private const int PageSize = 1_000;

    private readonly IObjectStore _store = library.Store;
    private readonly string _batches = ErasureMarks.GetStem(tenant, selection.Text) + ".batches/";
    private readonly string _hashes = ErasureMarks.GetStem(tenant, selection.Text) + ".hashes/";

    /// <summary>Lists the selected originals, followed by the selected entries of the trash.</summary>
    public async IAsyncEnumerable<ErasedFile> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? after = null;
        do
        {
            var page = await library.ListAsync(tenant, new(selection.CommonPrefix, after, PageSize), cancellationToken);
            foreach (var original in page.Originals.Where(each => selection.Matches(each.Path)))
                yield return new(original, null);
            after = page.Next;
        }
        while (after is not null);
        await foreach (var entry in library.Trash.ListAllAsync(tenant, cancellationToken))
        {
            if (selection.Matches(entry.Original.Path)) yield return new(entry.Original, entry.Id);
        }
    }

    /// <summary>Disables the upload URLs that have been issued for the selection.</summary>
    public Task MarkAsync(CancellationToken cancellationToken) =>
        library.ErasureMarks.AddAsync(tenant, selection.Text, cancellationToken);

    /// <summary>
    /// Removes a batch from the index and deletes its files. An interrupted batch comes first. The caller must purge
    /// the caches, and then call <see cref="CloseBatchAsync"/>.
    /// </summary>
    /// <returns>Null if nothing is left.</returns>
    public async Task<ErasureBatch?> RemoveBatchAsync(CancellationToken cancellationToken)
    {
        var batch = await FindOpenBatchAsync(cancellationToken) ?? await OpenBatchAsync(cancellationToken);
        if (batch is null) return null;
        await library.Trash.EditAsync(tenant, async (editor, trash, canceled) =>
        {
            foreach (var (original, trashId) in batch.Files)
            {
                if (trashId is null) await editor.EraseAsync(original, canceled);
                else await trash.RemoveAsync(trashId, releases: true, canceled);
            }
            return 1;
        });
        var files = batch.Files.Select(file => OriginalKeys.Content(tenant, file.Original.Version));
        await LeftoverFiles.DeleteAsync(_store, files, cancellationToken);
        return batch;
    }

    public Task CloseBatchAsync(ErasureBatch batch, CancellationToken cancellationToken) =>
        _store.DeleteAsync(GetKey(_batches, batch.Id), cancellationToken);

    /// <summary>Deletes the files that the index does not list. Returns false while a write is under way.</summary>
    public Task<bool> TryDeleteLeftoversAsync(CancellationToken cancellationToken) =>
        new LeftoverFiles(library, tenant).TryDeleteAsync(selection, cancellationToken);

    /// <summary>Returns whether no selected file is listed, and no batch is open.</summary>
    public async Task<bool> IsEmptyAsync(CancellationToken cancellationToken) =>
        !await ListAsync(cancellationToken).AnyAsync(cancellationToken)
        && await FindOpenBatchAsync(cancellationToken) is null;

    /// <summary>Returns the SHA-256 hashes of the files that have been removed so far.</summary>
    public async Task<HashSet<string>> ReadHashesAsync(CancellationToken cancellationToken)
    {
        HashSet<string> hashes = [];
        await foreach (var head in _store.ListAsync(_hashes, null, cancellationToken))
        {
            var stored = await _store.ReadJsonAsync(head.Key, ErasureJson.Default.StringArray, cancellationToken);
            hashes.UnionWith(stored ?? []);
        }
        return hashes;
    }

    /// <summary>Deletes the files that a crash has left on a local disk, and then the journal.</summary>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        var hashes = await ReadHashesAsync(cancellationToken);
        await _store.DeleteUnlistedAsync(OriginalKeys.GetPrefix(tenant), hashes, cancellationToken);
        await foreach (var head in _store.ListAsync(_hashes, null, cancellationToken))
            await _store.DeleteAsync(head.Key, cancellationToken);
    }

    private async Task<ErasureBatch?> FindOpenBatchAsync(CancellationToken cancellationToken)
    {
        await foreach (var head in _store.ListAsync(_batches, null, cancellationToken))
        {
            var batch = await _store.ReadJsonAsync(head.Key, ErasureJson.Default.ErasureBatch, cancellationToken);
            if (batch is not null) return batch;
        }
        return null;
    }

    private async Task<ErasureBatch?> OpenBatchAsync(CancellationToken cancellationToken)
    {
        var files = await ListAsync(cancellationToken).Take(BatchSize).ToListAsync(cancellationToken);
        if (files.Count == 0) return null;
        var batch = new ErasureBatch(new(RandomNumberGenerator.GetBytes(16)), files);
        string[] hashes = [.. files.Select(file => file.Original.Sha256)];
        await _store.WriteJsonAsync(
            GetKey(_hashes, batch.Id), hashes, ErasureJson.Default.StringArray, PutMode.Replace, cancellationToken);
        await _store.WriteJsonAsync(
            GetKey(_batches, batch.Id), batch, ErasureJson.Default.ErasureBatch, PutMode.Replace, cancellationToken);
        return batch;
    }

    private static ObjectKey GetKey(string prefix, Guid id) => ObjectKey.Parse($"{prefix}{id:N}");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ErasureBatch))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class ErasureJson : JsonSerializerContext;
