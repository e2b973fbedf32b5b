using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// A thread-safe wrapper around this edge's <see cref="FirstSightTracker"/>. Requests for a new image wait until the
/// first conversion of that image has finished.
/// </summary>
internal sealed class FirstSightGate(IOptions<DispatchOptions> options)
{
    private readonly Lock _lock = new();
    private readonly FirstSightTracker _sight = new(options.Value.SeenMax, options.Value.GateWaitingMax);
    private readonly ConcurrentDictionary<Guid, TaskCompletionSource<FirstSightPermit>> _waiting = new();

    /// <summary>The number of requests that are currently waiting.</summary>
    public int Waiting
    {
        get
        {
            lock (_lock) return _sight.Waiting;
        }
    }

    /// <summary>
    /// Acquires a permit to dispatch an image. Completes synchronously unless the request has to wait.
    /// </summary>
    /// <param name="contentHash">The SHA-256 hash of the image.</param>
    /// <param name="request">The request ID.</param>
    /// <returns>A permit that the caller must end, or null if too many requests are already waiting.</returns>
    public Task<FirstSightPermit?> EnterAsync(string contentHash, Guid request, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            switch (_sight.Enter(contentHash, request))
            {
                case FirstSightDecision.Full:
                    return Task.FromResult<FirstSightPermit?>(null);
                case FirstSightDecision.Wait:
                    break;
                case var answer:
                    return Task.FromResult<FirstSightPermit?>(new FirstSightPermit(this, contentHash, answer));
            }
            // Register the waiter inside the lock, so that the first request cannot finish before the registration.
            _waiting[request] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        return WaitAsync(contentHash, request, cancellationToken);
    }

    private async Task<FirstSightPermit?> WaitAsync(
        string contentHash, Guid request, CancellationToken cancellationToken)
    {
        try
        {
            await using var leaving = cancellationToken.UnsafeRegister(
                (_, gone) => Leave(contentHash, request, gone), null);
            var permit = await _waiting[request].Task;
            // The permit was granted just as the request was canceled, so pass it on to the next waiter.
            if (cancellationToken.IsCancellationRequested) permit.End(FirstSightOutcome.Unknown);
            cancellationToken.ThrowIfCancellationRequested();
            return permit;
        }
        finally
        {
            _waiting.TryRemove(request, out _);
        }
    }

    private void Leave(string contentHash, Guid request, CancellationToken gone)
    {
        bool left;
        lock (_lock) left = _sight.Leave(contentHash, request);
        if (left && _waiting.TryGetValue(request, out var permit)) permit.TrySetCanceled(gone);
    }

    internal void Ended(string contentHash, bool wasFirst, FirstSightOutcome end)
    {
        lock (_lock)
        {
            if (end == FirstSightOutcome.Death) _sight.RecordCrash(contentHash);
            if (!wasFirst) return;
            var answer = end == FirstSightOutcome.Harmless ? FirstSightDecision.Free : FirstSightDecision.First;
            foreach (var request in _sight.RecordOutcome(contentHash, end))
            {
                _waiting[request].SetResult(new FirstSightPermit(this, contentHash, answer) { Waited = true });
            }
        }
    }
}

/// <summary>Permission from <see cref="FirstSightGate"/> to send a request's image to a worker.</summary>
internal sealed class FirstSightPermit(FirstSightGate gate, string contentHash, FirstSightDecision answer)
{
    private int _ended;

    /// <summary>Whether the request had to wait for another request.</summary>
    public bool Waited { get; init; }

    /// <summary>Whether this edge has not yet seen the image converted without a crash.</summary>
    public bool IsFirst => answer == FirstSightDecision.First;

    /// <summary>Reports how the request ended. Only the first call has an effect.</summary>
    public void End(FirstSightOutcome end)
    {
        if (Interlocked.Exchange(ref _ended, 1) == 0) gate.Ended(contentHash, IsFirst, end);
    }
}
