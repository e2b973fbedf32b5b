using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Dispatch;

/// <summary>Settings for dispatching conversions to workers. Configuration section: <c>Edge:Dispatch</c>.</summary>
public sealed record DispatchOptions
{
    public const string Section = "Edge:Dispatch";

    /// <summary>
    /// Display name of this edge, shown in crash records and at <c>/internal/v1/status</c>. The name does not have to
    /// be unique. The <c>--name</c> option of <c>millrace edge</c> overrides this setting. Length: 1 to 64 characters.
    /// Default: the machine name.
    /// </summary>
    [Required, StringLength(64)]
    public string Name { get; init; } = Environment.MachineName;

    /// <summary>
    /// Maximum time that a ticket waits for a worker while its queue cell (partition) is healthy. After this time, the
    /// request fails with <c>queue-deadline</c>. The timeout is extended by 50% after an outage of any cell, and
    /// doubled after the loss of a worker. Range: 100 ms to 10 min. Default: 10 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan QueueTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Maximum fraction of tickets that are hedged, that is, sent to a second worker because they are slow. Hedging
    /// requires more than one worker. Range: 0 (disabled) to 0.5. Default: 0.02.
    /// </summary>
    [Range(0, 0.5)]
    public double HedgeShare { get; init; } = 0.02;

    /// <summary>
    /// Delay before a conversion is hedged, as a multiple of the lane's recent 95th percentile time from enqueue to
    /// result. Range: 1 to 100. Default: 3.
    /// </summary>
    [Range(1, 100)]
    public double HedgeMultiple { get; init; } = 3;

    /// <summary>Minimum delay before a conversion is hedged. Range: 1 ms to 1 min. Default: 500 ms.</summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:01:00")]
    public TimeSpan HedgeMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Maximum fraction of tickets that are sent twice because they are still unclaimed after <see cref="HedgeMin"/>
    /// although later tickets have been claimed. Only one of the two copies is processed. Range: 0 (disabled) to 0.5.
    /// Default: 0.1, which is enough for 10% packet loss.
    /// </summary>
    [Range(0, 0.5)]
    public double RepeatShare { get; init; } = 0.1;

    /// <summary>
    /// Maximum number of images that the edge remembers as safe to decode. Concurrent requests for any other image wait
    /// until its first conversion has finished. Range: 100 to 10,000,000. Default: 100,000.
    /// </summary>
    [Range(100, 10_000_000)]
    public int SeenMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of requests that wait for the first conversion of an identical image to finish. Further requests
    /// fail with <c>queue-full</c>. Range: 0 to 100,000. Default: 1,000.
    /// </summary>
    [Range(0, 100_000)]
    public int GateWaitingMax { get; init; } = 1000;

    /// <summary>
    /// Timeout for recording a crash in the poison ledger after a worker is lost. After the timeout, the conversion
    /// continues without waiting for the write. Range: 100 ms to 1 min. Default: 3 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan StrikeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long the edge keeps tracking a conversion after its request has ended, if the worker has not reported an
    /// outcome. Range: 1 s to 10 min. Default: 1 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan AftermathMax { get; init; } = TimeSpan.FromMinutes(1);
}
