using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Api.Usage;

/// <summary>Settings for the usage endpoints. Configuration section: <c>Edge:Usage</c>.</summary>
public sealed record UsageOptions
{
    public const string Section = "Edge:Usage";

    /// <summary>
    /// Maximum number of concurrent usage queries. Further queries are rejected. Range: 1 to 1,000. Default: 16.
    /// </summary>
    [Range(1, 1_000)] public int ReadsMax { get; init; } = 16;

    /// <summary>Timeout for one usage query. Range: 1 s to 10 min. Default: 1 min.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Timeout for reading a tenant's usage from another region, which is then reported as unavailable. Keep it below
    /// <see cref="ReadTimeout"/>. Range: 0.1 s to 10 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan RegionTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the freshness information in usage responses is cached. Range: 0 to 5 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:05:00")]
    public TimeSpan FreshnessAge { get; init; } = TimeSpan.FromSeconds(5);
}
