using System.Collections.Concurrent;

namespace Millrace.WebConsole.Api;

/// <summary>Makes copies of a session cookie useless after its user has signed out. Thread-safe.</summary>
internal sealed class EndedSessions(ConsoleEnvironment environment, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // The expiration times of the ended sessions that the shared log lacks.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _unshared = new();

    /// <summary>Ends a session. Returns false if other replicas could not be told.</summary>
    public async Task<bool> AddAsync(ConsoleUser user)
    {
        foreach (var expired in _unshared.Where(each => each.Value < time.GetUtcNow())) _unshared.TryRemove(expired);
        _unshared[user.Session] = user.ExpiresAt;
        return environment.SignOuts is not { } log || await TryAsync(async cancellationToken =>
        {
            await log.AddAsync(user.Session, user.Operator?.Name ?? $"key:{user.Tenant?.KeyId}", cancellationToken);
            _unshared.TryRemove(user.Session, out _);
            return true;
        });
    }

    /// <summary>Returns whether a session has ended. An outage of the database does not end sessions.</summary>
    public async Task<bool> ContainsAsync(ConsoleUser user) =>
        user.Session.Length == 0 || _unshared.ContainsKey(user.Session)
        || (environment.SignOuts is { } log && await TryAsync(token => log.ContainsAsync(user.Session, token)));

    private async Task<bool> TryAsync(Func<CancellationToken, Task<bool>> call)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        try
        {
            return await call(timeout.Token);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
