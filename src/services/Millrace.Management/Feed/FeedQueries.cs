using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Feed;

/// <summary>
/// Runs the database queries of the identity feed. A change reaches an edge after about ten consecutive queries, and
/// TCP doubles its wait each time the same packet is lost, so slow reads are repeated on another connection.
/// </summary>
internal sealed class FeedQueries(DatabaseConnector database, TimeProvider time)
{
    /// <summary>Limits the additional load and connections when the database itself is slow.</summary>
    internal const int CopiesMax = 4;

    /// <summary>Long enough for TCP's first retransmission, which Linux sends after 200 ms.</summary>
    internal static readonly TimeSpan HedgeDelay = TimeSpan.FromMilliseconds(300);

    private int _copies;

    /// <summary>Runs a query once.</summary>
    /// <exception cref="IdentityFeedException">The query failed.</exception>
    public async Task<T> RunAsync<T>(Func<ManagementDb, Task<T>> query)
    {
        try
        {
            return await database.ReadAsync(query);
        }
        catch (Exception exception) when (exception is ManagementStoreException or InvalidDataException)
        {
            throw new IdentityFeedException(exception.Message, exception);
        }
    }

    /// <summary>Runs a query without side effects, and a copy if it is slow. Returns the first result.</summary>
    /// <exception cref="IdentityFeedException">The original query failed.</exception>
    public async Task<T> HedgeAsync<T>(Func<ManagementDb, Task<T>> query)
    {
        var original = RunAsync(query);
        if (!database.IsShared) return await original;
        await ((Task)original).WaitAsync(HedgeDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (original.IsCompleted || !TryReserveCopy()) return await original;
        var copy = RunAsync(query);
        _ = ReleaseCopyAsync(original, copy);
        await Task.WhenAny(original, copy);
        return await (copy.IsCompletedSuccessfully ? copy : original);
    }

    private bool TryReserveCopy()
    {
        if (Interlocked.Increment(ref _copies) <= CopiesMax) return true;
        Interlocked.Decrement(ref _copies);
        return false;
    }

    // The slower query is not canceled, because PostgreSQL needs yet another connection for that.
    private async Task ReleaseCopyAsync(Task original, Task copy)
    {
        await Task.WhenAll(original, copy).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _copies);
    }
}
