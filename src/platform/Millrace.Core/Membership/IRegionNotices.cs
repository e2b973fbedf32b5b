namespace Millrace.Core.Membership;

/// <summary>
/// Broadcasts notices to the running edges and workers of a region, including the sender. A process misses the notices
/// that are sent while it is disconnected, and may receive a notice twice. Thread-safe.
/// </summary>
public interface IRegionNotices
{
    /// <summary>Raised for each notice. Handlers must not block.</summary>
    event EventHandler<RegionNotice>? Received;

    /// <summary>
    /// Sends a notice and waits until this process has received it. Waits for as long as the broker is down.
    /// </summary>
    Task SendAsync(RegionNotice notice, CancellationToken cancellationToken);
}
