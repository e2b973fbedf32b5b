using Millrace.Core.Membership;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// Sends notices through the poison ledger stream, which every edge and worker already reads. Each notice is the body
/// of a marker, so releases up to 0.5 ignore it.
/// </summary>
internal sealed class StreamNotices(TimeProvider time) : IRegionNotices
{
    private const string IdPrefix = PoisonChannel.MarkPrefix + "notice/";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, PendingNotice> _pending = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public event EventHandler<RegionNotice>? Received;

    public Task SendAsync(RegionNotice notice, CancellationToken cancellationToken)
    {
        var pending = new PendingNotice(
            $"{IdPrefix}{Guid.CreateVersion7(time.GetUtcNow()):N}", notice.Serialize(),
            new(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            _pending.Add(pending.Id, pending);
            _added.TrySetResult();
        }
        return pending.ReadBack.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Returns the notices to publish, and a task that completes when another one is added.</summary>
    public (IReadOnlyList<PendingNotice> Notices, Task More) GetPending()
    {
        lock (_lock)
        {
            if (_added.Task.IsCompleted) _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return ([.. _pending.Values], _added.Task);
        }
    }

    /// <summary>Handles a marker that was written after this process had caught up with the stream.</summary>
    public void Read(string id, ReadOnlySpan<byte> body)
    {
        if (!id.StartsWith(IdPrefix, StringComparison.Ordinal)) return;
        if (RegionNotice.Parse(body) is { } notice) Received?.Invoke(this, notice);
        lock (_lock)
        {
            if (_pending.Remove(id, out var pending)) pending.ReadBack.SetResult();
        }
    }
}

/// <summary>A local notice that has not been read back from the stream yet.</summary>
internal sealed record PendingNotice(string Id, byte[] Body, TaskCompletionSource ReadBack);
