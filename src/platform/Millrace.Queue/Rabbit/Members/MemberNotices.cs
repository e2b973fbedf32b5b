using System.Collections.Concurrent;
using Millrace.Core.Membership;

namespace Millrace.Queue.Rabbit.Members;

/// <summary>Holds this process's notices until <see cref="MemberExchange"/> has sent and received them.</summary>
internal sealed class MemberNotices(TimeProvider time) : IRegionNotices
{
    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<RegionNotice, Delivery> _pending = new();

    public event EventHandler<RegionNotice>? Received;

    public Task SendAsync(RegionNotice notice, CancellationToken cancellationToken) =>
        _pending.GetOrAdd(notice, _ => new()).Done.Task.WaitAsync(cancellationToken);

    /// <summary>Returns the notices to publish now. Only one thread at a time may call this method.</summary>
    public IEnumerable<RegionNotice> TakeDue()
    {
        foreach (var (notice, delivery) in _pending)
        {
            if (delivery.SentAt is { } at && time.GetElapsedTime(at) < ResendAfter) continue;
            delivery.SentAt = time.GetTimestamp();
            yield return notice;
        }
    }

    /// <summary>Processes a notice, which may be this process's own.</summary>
    public void Receive(RegionNotice notice)
    {
        Received?.Invoke(this, notice);
        if (_pending.TryRemove(notice, out var delivery)) delivery.Done.SetResult();
    }

    private sealed class Delivery
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long? SentAt { get; set; }
    }
}
