using System.Diagnostics.CodeAnalysis;

namespace Millrace.Originals;

/// <summary>
/// Combines the changes that arrive while a tenant's commit is in progress into the next commit, so that concurrent
/// uploads to one server do not compete. The caller limits the number of waiting changes. Thread-safe.
/// </summary>
internal sealed class ChangeBatcher(IndexWriter writer, TimeProvider time)
{
    private const int BatchSizeMax = 256;

    // A server that keeps committing is always ahead of the others, which must first read its changes. It therefore
    // pauses after every sixteenth commit, for the duration of four commits.
    private const int CommitsPerPause = 16;
    private const int PauseFactor = 4;
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<Waiter>> _waiting = new(StringComparer.Ordinal);

    /// <summary>Commits an edit. If the task fails, the edit may or may not have been committed.</summary>
    /// <returns>The result of the edit's last attempt.</returns>
    public async Task<T> WriteAsync<T>(string tenant, Func<IndexEditor, CancellationToken, Task<T>> edit)
    {
        T result = default!;
        var waiter = new Waiter(
            async (editor, cancellationToken) => result = await edit(editor, cancellationToken),
            new(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            if (_waiting.TryAdd(tenant, [])) _ = Task.Run(() => RunAsync(tenant));
            _waiting[tenant].Add(waiter);
        }
        await waiter.Result.Task;
        return result;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The exception is passed to every waiting caller.")]
    private async Task RunAsync(string tenant)
    {
        while (Take(tenant) is { Count: > 0 } batch)
        {
            try
            {
                await CommitAsync(tenant, batch);
            }
            catch (Exception exception)
            {
                foreach (var waiter in batch) waiter.Result.TrySetException(exception);
            }
        }
    }

    private async Task CommitAsync(string tenant, List<Waiter> batch)
    {
        var started = time.GetTimestamp();
        var commit = await writer.CommitAsync(tenant, async (editor, cancellationToken) =>
        {
            foreach (var waiter in batch) await waiter.Edit(editor, cancellationToken);
        });
        var pause = time.GetElapsedTime(started) * PauseFactor;
        foreach (var waiter in batch) waiter.Result.SetResult();
        if (commit.Number % CommitsPerPause == 0) await Task.Delay(pause < PauseMax ? pause : PauseMax, time);
    }

    private List<Waiter> Take(string tenant)
    {
        lock (_lock)
        {
            var batch = _waiting[tenant].Take(BatchSizeMax).ToList();
            _waiting[tenant].RemoveRange(0, batch.Count);
            if (batch.Count == 0) _waiting.Remove(tenant);
            return batch;
        }
    }

    private sealed record Waiter(Func<IndexEditor, CancellationToken, Task> Edit, TaskCompletionSource Result);
}
