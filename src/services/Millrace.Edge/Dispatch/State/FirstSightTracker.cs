namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// Limits concurrency for images that have not been seen before. Until an image has been converted once without a
/// crash, only one request for that image is dispatched at a time and the others wait. An image that crashes the
/// decoder therefore crashes only one process at a time, even if it is submitted 100 times concurrently. Not
/// thread-safe.
/// </summary>
/// <param name="seenMax">Approximate number of images remembered as safe. The oldest are evicted first.</param>
/// <param name="waitingMax">Maximum number of waiting requests, across all images.</param>
internal sealed class FirstSightTracker(int seenMax, int waitingMax)
{
    private readonly SeenImageSet _seen = new(seenMax);
    private readonly Dictionary<string, LinkedList<Guid>> _waiting = new(StringComparer.Ordinal);

    /// <summary>The number of requests that are currently waiting.</summary>
    public int Waiting { get; private set; }

    /// <summary>Registers a request and decides whether it is dispatched, waits or is rejected.</summary>
    /// <param name="contentHash">The SHA-256 hash of the image, in hexadecimal.</param>
    /// <param name="request">The request ID, which must be unique among waiting requests.</param>
    public FirstSightDecision Enter(string contentHash, Guid request)
    {
        if (_seen.Contains(contentHash)) return FirstSightDecision.Free;
        if (_waiting.TryGetValue(contentHash, out var equals))
        {
            if (Waiting >= waitingMax) return FirstSightDecision.Full;
            equals.AddLast(request);
            Waiting++;
            return FirstSightDecision.Wait;
        }
        _waiting.Add(contentHash, []);
        return FirstSightDecision.First;
    }

    /// <summary>Records the outcome of the first request for an image.</summary>
    /// <returns>
    /// The requests that can stop waiting. After <see cref="FirstSightOutcome.Harmless"/>, these are all requests for
    /// the image. Otherwise only the next request in line, if any, is returned, and it becomes the first request.
    /// </returns>
    public IReadOnlyList<Guid> RecordOutcome(string contentHash, FirstSightOutcome end)
    {
        if (!_waiting.TryGetValue(contentHash, out var equals)) return [];
        if (end == FirstSightOutcome.Harmless) _seen.Add(contentHash);
        if (end == FirstSightOutcome.Harmless || equals.Count == 0) return Release(contentHash, equals);
        var next = equals.First!.Value;
        equals.RemoveFirst();
        Waiting--;
        return [next];
    }

    /// <summary>Removes a waiting request that was cancelled.</summary>
    /// <returns>False if the request is no longer waiting.</returns>
    public bool Leave(string contentHash, Guid request)
    {
        if (!_waiting.TryGetValue(contentHash, out var equals) || !equals.Remove(request)) return false;
        Waiting--;
        return true;
    }

    /// <summary>
    /// Records a crash caused by an image that was considered safe, so that its requests are again dispatched one at a
    /// time.
    /// </summary>
    public void RecordCrash(string contentHash) => _seen.Remove(contentHash);

    private Guid[] Release(string contentHash, LinkedList<Guid> equals)
    {
        _waiting.Remove(contentHash);
        Waiting -= equals.Count;
        return [.. equals];
    }
}

/// <summary>Specifies whether <see cref="FirstSightTracker"/> dispatches, delays or rejects a request.</summary>
public enum FirstSightDecision
{
    /// <summary>The request can run without waiting, because its image is known not to crash a kernel.</summary>
    Free,

    /// <summary>The request is dispatched as the first for its image. The caller must report the outcome.</summary>
    First,

    Wait,

    /// <summary>The request is rejected because too many requests are waiting.</summary>
    Full,
}

/// <summary>The outcome of the first request for an image.</summary>
public enum FirstSightOutcome
{
    /// <summary>The request never reached a kernel, or the client disconnected.</summary>
    Unknown,

    /// <summary>A kernel processed the image without crashing, whether or not the conversion succeeded.</summary>
    Harmless,

    /// <summary>A kernel or a worker crashed.</summary>
    Death,
}
