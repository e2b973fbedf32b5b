namespace Millrace.Core.Poison;

/// <summary>
/// Thresholds and retention limits for poison image handling. They must be the same on every edge and worker.
/// </summary>
public sealed record PoisonRules
{
    /// <summary>
    /// Number of strikes after which a fingerprint is quarantined. Minimum: 1. Default: 2, because an image can succeed
    /// on a retry after one crash, and a third attempt would only crash another kernel.
    /// </summary>
    public int StrikesToQuarantine { get; init; } = 2;

    /// <summary>
    /// How long a strike remains active, measured from the time reported with the strike. Default: 24 hours. With the
    /// default, a poison image that is submitted daily crashes two kernels per day, and a false positive expires
    /// without operator action.
    /// </summary>
    public TimeSpan StrikeLifetime { get; init; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Maximum number of worker-loss strikes that successful conversions can lift from one fingerprint within
    /// <see cref="StrikeLifetime"/>. Further strikes always count. Minimum: 0. Default: 2, so an image that crashes its
    /// worker only occasionally is quarantined after four losses, and a harmless image can recover from two losses per
    /// day.
    /// </summary>
    public int AcquittalsMax { get; init; } = 2;

    /// <summary>
    /// Number of crashes that a tenant may cause with one kind of work within <see cref="TenantWindow"/>. Above this
    /// budget, all of the tenant's work of that kind runs in quarantine kernels. Minimum: 0. Default: 5. Two poison
    /// images cause four crashes, so only a series of different images exceeds the default.
    /// </summary>
    public int TenantDeaths { get; init; } = 5;

    /// <summary>
    /// Time window in which <see cref="TenantDeaths"/> is counted. A tenant that exceeded the budget returns to normal
    /// kernels after this much time without a crash from that kind of work. Default: 10 minutes.
    /// </summary>
    public TimeSpan TenantWindow { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Maximum number of fingerprints tracked. The fingerprint with the least recent strike is evicted first. Minimum:
    /// 1. Default: 100,000, which covers more than one crash per second for a day and uses about 50 MB.
    /// </summary>
    public int FingerprintsMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of crash budgets tracked, one per tenant and kind of work. The budget with the least recent crash
    /// is evicted first. Minimum: 1. Default: 100,000, the number of tenants in a region.
    /// </summary>
    public int TenantsMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of event IDs retained to detect duplicates. The oldest ID is evicted first. Minimum: 1. Default:
    /// 100,000, which is sufficient because duplicates arrive within minutes.
    /// </summary>
    public int EventsMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of strikes retained per fingerprint. Only the most recent strikes are retained.
    /// </summary>
    public const int StrikesCountedMax = 16;

    /// <summary>The age after which an event no longer affects any verdict.</summary>
    public TimeSpan EventLifetime => StrikeLifetime > TenantWindow ? StrikeLifetime : TenantWindow;
}
