using Millrace.Core.Tickets;

namespace Millrace.Core.Plans;

/// <summary>
/// The effective region-wide limits of a tenant: the plan's limits with the tenant's overrides applied.
/// </summary>
public sealed record TenantLimits
{
    /// <summary>The sustained request rate per second. Must be greater than 0.</summary>
    public required double RequestsPerSecond { get; init; }

    /// <summary>The maximum number of requests in a burst after an idle period. At least 1.</summary>
    public required int Burst { get; init; }

    /// <summary>
    /// The maximum number of concurrent conversions, counted separately for the interactive and heavy lanes. At least
    /// 1.
    /// </summary>
    public required int InFlight { get; init; }

    /// <summary>The maximum number of accepted but unfinished durable jobs. At least 1.</summary>
    public required int JobsOpen { get; init; }

    /// <summary>The maximum size of an image in bytes. At least 1. The service-wide limit also applies.</summary>
    public required long BytesMax { get; init; }

    /// <summary>
    /// The maximum number of pixels in an image, summed over all frames. At least 1. The service-wide limit also
    /// applies.
    /// </summary>
    public required long PixelsMax { get; init; }

    /// <summary>The lanes that the tenant may use: interactive, heavy or bulk.</summary>
    public required IReadOnlyList<Lane> Lanes { get; init; }

    /// <summary>How long the source images and results of durable jobs are retained. Must be greater than 0.</summary>
    public required TimeSpan Retention { get; init; }

    /// <summary>The maximum total size of the tenant's stored originals. At least 0. Null means no limit.</summary>
    public long? StoredBytesMax { get; init; }
}
