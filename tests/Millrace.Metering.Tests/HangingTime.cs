using Microsoft.Extensions.Time.Testing;

namespace Millrace.Metering.Tests;

/// <summary>A fake clock that can block the next caller that reads the time.</summary>
internal sealed class HangingTime(DateTimeOffset at) : FakeTimeProvider(at)
{
    private readonly TaskCompletionSource _hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _goOn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _next;

    /// <summary>Completes when a caller is blocked.</summary>
    public Task Hangs => _hangs.Task;

    /// <summary>Blocks the next call to <see cref="GetUtcNow"/>.</summary>
    public void Hang() => Volatile.Write(ref _next, 1);

    /// <summary>Releases the blocked caller.</summary>
    public void GoOn() => _goOn.TrySetResult();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        if (Interlocked.Exchange(ref _next, 0) == 1)
        {
            _hangs.TrySetResult();
            _goOn.Task.GetAwaiter().GetResult();
        }
        return base.GetUtcNow();
    }
}
