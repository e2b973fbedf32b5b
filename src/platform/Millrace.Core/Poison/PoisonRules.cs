namespace Millrace.Core.Poison;

/// <summary>
/// Thresholds and retention limits for poison image handling. They must be the same on every edge and worker.
/// </summary>
public sealed record PoisonRules
{
    /// <summary>
    /// Number of strikes after which an image is quarantined, if one of them is a crash in isolation. Minimum: 1.
    /// Default: 2, because an image can succeed on a retry, and a third attempt would only crash another kernel.
    /// </summary>
    public int StrikesToQuarantine { get; init; } = 2;

    /// <summary>
    /// How long a crash counts against an image, measured from the reported time of the crash. Default: 24 hours. With
    /// the default, a poison image that is submitted daily crashes two kernels per day, and a false positive expires
    /// without operator action.
    /// </summary>
    public TimeSpan StrikeLifetime { get; init; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Maximum number of rounds of lost workers or stalled kernels per fingerprint that later successes can clear
    /// within <see cref="StrikeLifetime"/>. Further rounds always count. Minimum: 0. Default: 2, so an image that
    /// crashes its worker only occasionally is held after four losses, while a valid image is unaffected by two
    /// unrelated losses per day.
    /// </summary>
    public int AcquittalsMax { get; init; } = 2;

    /// <summary>
    /// Number of crashes that a tenant may cause with one combination of source and output format within
    /// <see cref="TenantWindow"/>. Above this limit, each of the tenant's conversions with those formats runs in its
    /// own quarantine kernel. Minimum: 0. Default: 5. Two poison images cause four crashes, so only a series of
    /// different images exceeds the default.
    /// </summary>
    public int TenantDeaths { get; init; } = 5;

    /// <summary>
    /// Time window in which <see cref="TenantDeaths"/> is counted. After a tenant has exceeded that limit, its
    /// conversions run normally again once this much time passes without a crash for the same formats. Default: 10
    /// minutes.
    /// </summary>
    public TimeSpan TenantWindow { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Maximum number of fingerprints tracked. The fingerprint whose last crash is oldest is evicted first. Minimum: 1.
    /// Default: 100,000, which covers more than one crash per second for a day and uses about 50 MB.
    /// </summary>
    public int FingerprintsMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of tenant crash counters, one per tenant and combination of source and output format. The counter
    /// whose last crash is oldest is evicted first. Minimum: 1. Default: 100,000, the number of tenants in a region.
    /// </summary>
    public int TenantsMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of event IDs retained to detect duplicates. The oldest ID is evicted first. Minimum: 1. Default:
    /// 100,000, which is sufficient because duplicates arrive within minutes.
    /// </summary>
    public int EventsMax { get; init; } = 100_000;

    /// <summary>Maximum number of rounds retained per fingerprint, and of strikes per round.</summary>
    public const int StrikesCountedMax = 16;

    /// <summary>The age after which an event no longer affects how any image is processed.</summary>
    public TimeSpan EventLifetime => StrikeLifetime > TenantWindow ? StrikeLifetime : TenantWindow;

    /// <summary>
    /// How long an image stays <see cref="PoisonVerdict.Unconfirmed"/>. This is the default wall-clock limit of the one
    /// conversion that can confirm the crashes.
    /// </summary>
    public static TimeSpan ConfirmationTime { get; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Returns the duration of an image's nth hold: 10 seconds, and then four times as long each time, up to 11.4
    /// hours. The longest hold is less than half of a strike's lifetime, so a strike outlasts the following hold.
    /// </summary>
    public static TimeSpan GetHoldDuration(int number) =>
        TimeSpan.FromSeconds(10) * Math.Pow(4, Math.Min(number, 7) - 1);
}
