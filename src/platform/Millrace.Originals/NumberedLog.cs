using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// A sequence of create-only objects that are numbered from 1. Entries are deleted only from its start, and the latest
/// one never is, so an entry is the latest if it exists and has no successor. Thread-safe.
/// </summary>
/// <param name="collected">The object that contains the number of the first entry that must not be deleted.</param>
internal sealed class NumberedLog(IObjectStore store, string prefix, ObjectKey collected)
{
    private const int AttemptsMax = 4;

    public ObjectKey GetKey(long number) => ObjectKey.Parse(prefix + OriginalKeys.FormatNumber(number));

    /// <summary>Returns the number of an entry that was the latest at some time during the call, or 0.</summary>
    /// <param name="known">An earlier entry from which to search, or 0.</param>
    /// <param name="confirm">Returns whether an entry still exists. It may also read the entry.</param>
    /// <param name="answered">Called when the store has answered a step of the search.</param>
    public async Task<long> FindLatestAsync(
        long known, Func<long, Task<bool>> confirm, CancellationToken cancellationToken, Action? answered = null)
    {
        var start = known > 0 ? known : await StepAsync(ReadCollectedAsync(cancellationToken));
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var last = await FindLastAsync(Math.Max(start, 1), ProbeAsync);
            if (await StepAsync(confirm(last))) return last;

            // The start has been deleted. Concurrent sweeps can also leave an outdated position, which a listing fixes.
            var wasEmpty = start == 0 && last == 1;
            start = await StepAsync(ReadCollectedAsync(cancellationToken));
            if (wasEmpty && start == 0) return 0;
            if (attempt == 0) continue;
            start = Math.Max(start, await ListAsync(cancellationToken).LastOrDefaultAsync(cancellationToken));
        }
        throw IndexObjects.Missing(GetKey(start));

        Task<bool> ProbeAsync(long number) => StepAsync(ExistsAsync(number, cancellationToken));

        async Task<T> StepAsync<T>(Task<T> request)
        {
            var answer = await request;
            answered?.Invoke();
            return answer;
        }
    }

    /// <summary>Returns the number before which entries may have been deleted, or 0.</summary>
    public Task<long> ReadCollectedAsync(CancellationToken cancellationToken) =>
        store.ReadJsonAsync(collected, IndexJson.Default.Int64, cancellationToken);

    /// <summary>Deletes the entries before the given one.</summary>
    public async Task TruncateAsync(long kept, CancellationToken cancellationToken)
    {
        var before = await ReadCollectedAsync(cancellationToken);
        if (kept > before)
            await store.WriteJsonAsync(collected, kept, IndexJson.Default.Int64, PutMode.Replace, cancellationToken);

        // An interrupted run can have left entries before the stored position.
        var first = await ListAsync(cancellationToken).FirstOrDefaultAsync(cancellationToken);
        for (var number = Math.Max(1, first > 0 ? Math.Min(first, before) : before); number < kept; number++)
            await store.DeleteAsync(GetKey(number), cancellationToken);
    }

    /// <summary>Lists the numbers of the existing entries in ascending order. The listing can be incomplete.</summary>
    public IAsyncEnumerable<long> ListAsync(CancellationToken cancellationToken) =>
        store.ListAsync(prefix, null, cancellationToken).Select(head => OriginalKeys.ParseNumber(head.Key));

    public async Task<bool> ExistsAsync(long number, CancellationToken cancellationToken) =>
        await ReadTimeAsync(number, cancellationToken) is not null;

    /// <summary>Returns an entry's time on the store's clock, or null if it does not exist.</summary>
    public async Task<DateTimeOffset?> ReadTimeAsync(long number, CancellationToken cancellationToken) =>
        (await store.HeadAsync(GetKey(number), cancellationToken))?.ModifiedAt;

    /// <summary>Returns the last of the consecutive numbers after the start that match, or else the start.</summary>
    /// <remarks>A listing can omit recent objects, so this searches by key, with a step that doubles.</remarks>
    public static async Task<long> FindLastAsync(long start, Func<long, Task<bool>> matches)
    {
        var (last, step) = (start, 1L);
        while (await matches(last + step)) (last, step) = (last + step, step * 2);
        for (step /= 2; step > 0; step /= 2)
        {
            if (await matches(last + step)) last += step;
        }
        return last;
    }
}
