using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>Stores commits, and starts again whenever another server commits first. Thread-safe.</summary>
internal sealed class IndexWriter(
    IObjectStore store, CommitLog log, LatestCommits latest, IndexTree tree, TimeProvider time)
{
    /// <summary>The age beyond which an upload is not committed, because the sweep may delete its file.</summary>
    public static readonly TimeSpan UploadAgeMax = TimeSpan.FromMinutes(15);

    private const int AttemptsMax = 500;
    private const int ConcurrentWritesMax = 16;
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Applies changes in order, as one commit.</summary>
    /// <returns>The result of each change, and the number of the tenant's latest commit.</returns>
    public async Task<(WriteResult[] Results, long Number)> WriteAsync(
        string tenant, IReadOnlyList<OriginalChange> changes)
    {
        var results = new WriteResult[changes.Count];
        var commit = await CommitAsync(tenant, async (editor, cancellationToken) =>
        {
            for (var i = 0; i < results.Length; i++)
                results[i] = await editor.ApplyAsync(changes[i], cancellationToken);
            return results.Any(result => result.Status == WriteStatus.Written);
        });
        return (results, commit.Number);
    }

    /// <summary>Stores a commit without originals. The caller must delete the objects of the earlier commits.</summary>
    public Task<IndexCommit> ClearAsync(string tenant) => CommitAsync(tenant, (editor, _) =>
    {
        editor.Clear();
        return Task.FromResult(true);
    });

    // The edit returns whether it has changed anything.
    private async Task<IndexCommit> CommitAsync(string tenant, Func<IndexEditor, CancellationToken, Task<bool>> edit)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        try
        {
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                var basis = await latest.ReadAsync(tenant, timeout.Token);
                var editor = new IndexEditor(tenant, basis, Guid.CreateVersion7(time.GetUtcNow()), tree);
                if (!await edit(editor, timeout.Token)) return basis;
                if (await TryStoreAsync(tenant, basis, editor, timeout.Token) is { } commit) return commit;
            }
        }
        catch (OperationCanceledException exception)
        {
            throw new ObjectStoreException(
                ObjectStoreFault.Unavailable, $"Timed out updating the originals of tenant {tenant}.", exception);
        }
        throw new ObjectStoreException(
            ObjectStoreFault.Unavailable, $"Too many servers are updating the originals of tenant {tenant}.");
    }

    private async Task<IndexCommit?> TryStoreAsync(
        string tenant, IndexCommit basis, IndexEditor editor, CancellationToken cancellationToken)
    {
        var (commit, started) = (editor.Build(time.GetUtcNow()), time.GetTimestamp());
        if (basis.Number == 0)
        {
            await store.PutAsync(
                ObjectKey.Parse(OriginalKeys.Tenants + tenant), Stream.Null, 0, PutMode.Replace, cancellationToken);
        }
        if (commit.History != basis.History)
        {
            var days = await log.ReadDaysAsync(tenant, basis, cancellationToken);
            await store.WriteJsonAsync(
                OriginalKeys.Node(tenant, commit.History!), days.TakeLast(StoredBytes.DaysMax - 1).ToArray(),
                IndexJson.Default.StoredBytesDayArray, PutMode.Create, cancellationToken);
        }
        await Parallel.ForEachAsync(
            editor.AddedNodes,
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrentWritesMax, CancellationToken = cancellationToken },
            async (node, canceled) => await tree.WriteAsync(tenant, node.Key, node.Value, canceled));
        if (time.GetUtcNow() - editor.OldestUpload > UploadAgeMax)
            throw new ObjectStoreException(ObjectStoreFault.Unavailable, $"An upload of {tenant} took too long.");
        if (!await log.TryAppendAsync(tenant, commit, cancellationToken)) return null;
        latest.Record(tenant, commit, started);
        return commit;
    }
}
