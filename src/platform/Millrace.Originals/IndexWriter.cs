using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Originals.Notices;

namespace Millrace.Originals;

/// <summary>Stores commits, and starts again whenever another server commits first. Thread-safe.</summary>
internal sealed class IndexWriter(
    IObjectStore store, CommitLog log, LatestCommits latest, IndexTree tree, TrashIndex trash, TimeProvider time)
{
    /// <summary>The age beyond which an upload is not committed, because the sweep may delete its file.</summary>
    public static readonly TimeSpan UploadAgeMax = TimeSpan.FromMinutes(15);

    /// <summary>The time in which a commit must be stored.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private const int AttemptsMax = 500;
    private const int ConcurrentWritesMax = 16;

    private readonly NoticeWriter _notices = new(store, time);

    public IndexEditor CreateEditor(string tenant, IndexCommit basis) =>
        new(new(tenant, basis, time.GetUtcNow()), log, tree, trash);

    /// <summary>Stores a commit without originals. The caller must delete the objects of the earlier commits.</summary>
    public Task<IndexCommit> ClearAsync(string tenant) => CommitAsync(tenant, (editor, _) =>
    {
        editor.Clear();
        return Task.CompletedTask;
    });

    /// <summary>Commits an edit, unless it changes nothing, and returns the tenant's latest commit.</summary>
    /// <param name="edit">Runs once for each attempt.</param>
    public async Task<IndexCommit> CommitAsync(string tenant, Func<IndexEditor, CancellationToken, Task> edit)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        try
        {
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                var basis = await latest.ReadAsync(tenant, timeout.Token);
                var editor = CreateEditor(tenant, basis);
                await edit(editor, timeout.Token);
                if (!editor.HasChanges) return basis;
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
        var ((commit, state), started) = (await editor.BuildAsync(cancellationToken), time.GetTimestamp());
        var notice = _notices.AnnounceAsync(tenant, commit.Number);

        // The notice precedes the commit, so that a crash cannot hide a commit from other edges.
        await Task.WhenAll(notice.WaitAsync(cancellationToken), StorePartsAsync());
        if (time.GetUtcNow() - editor.OldestUpload > UploadAgeMax)
            throw new ObjectStoreException(ObjectStoreFault.Unavailable, $"An upload of {tenant} took too long.");
        if (!await log.TryAppendAsync(tenant, commit, cancellationToken)) return null;
        latest.Record(tenant, commit, started);
        await ReleaseAsync(editor.Draft.Released);
        return commit;

        async Task StorePartsAsync()
        {
            if (basis.Number == 0)
            {
                await store.PutAsync(
                    ObjectKey.Parse(OriginalKeys.Tenants + tenant), Stream.Null, 0, PutMode.Replace, cancellationToken);
            }
            if (editor.NewHistory is { } days)
            {
                await store.WriteJsonAsync(
                    OriginalKeys.Node(tenant, commit.History!), days, IndexJson.Default.StoredBytesDayArray,
                    PutMode.Create, cancellationToken);
            }
            await Parallel.ForEachAsync(
                editor.Draft.Nodes,
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = ConcurrentWritesMax,
                    CancellationToken = cancellationToken,
                },
                async (node, canceled) => await tree.WriteAsync(tenant, node.Key, node.Value, canceled));
            if (state is not null) await trash.WriteAsync(tenant, state, cancellationToken);
        }
    }

    private async Task ReleaseAsync(List<ObjectKey> files)
    {
        try
        {
            await Parallel.ForEachAsync(
                files, new ParallelOptions { MaxDegreeOfParallelism = ConcurrentWritesMax },
                async (file, canceled) => await store.DeleteAsync(file, canceled));
        }
        catch (ObjectStoreException)
        {
            // The commit has succeeded and lists the files as garbage, so the sweep deletes them.
        }
    }
}
