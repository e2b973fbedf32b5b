using Microsoft.Extensions.Time.Testing;

namespace Millrace.Metering.Tests;

/// <summary>A fake clock that can block the next caller that reads the time.</summary>
internal sealed class BlockingTimeProvider(DateTimeOffset at) : FakeTimeProvider(at)
{
    private readonly TaskCompletionSource _blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _next;

    /// <summary>Completes when a caller is blocked.</summary>
    public Task Blocked => _blocked.Task;

    /// <summary>Blocks the next call to <see cref="GetUtcNow"/>.</summary>
    public void BlockNextCall() => Volatile.Write(ref _next, 1);

    /// <summary>Releases the blocked caller.</summary>
    public void Release() => _released.TrySetResult();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        if (Interlocked.Exchange(ref _next, 0) == 1)
        {
            _blocked.TrySetResult();
            _released.Task.GetAwaiter().GetResult();
        }
        return base.GetUtcNow();
    }
}
