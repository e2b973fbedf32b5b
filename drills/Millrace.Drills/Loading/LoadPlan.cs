using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>The background load of a drill. Its rates are reduced if they exceed half of the capacity.</summary>
internal sealed record LoadPlan
{
    /// <summary>Interactive conversions started per second, regardless of earlier responses. Default: 8.</summary>
    public double ConversionsPerSecond { get; init; } = 8;

    /// <summary>Durable jobs submitted per second. Default: 1.</summary>
    public double JobsPerSecond { get; init; } = 1;

    /// <summary>Whether to skip measuring the capacity, which would warm up the region.</summary>
    public bool IsFixed { get; init; }

    /// <summary>Number of tenants. Default: 6.</summary>
    public int Tenants { get; init; } = 6;

    /// <summary>Number of API keys that each tenant uses in rotation. Default: 1.</summary>
    public int KeysPerTenant { get; init; } = 1;

    /// <summary>Whether to convert only the smallest photo, because only the request rate matters.</summary>
    public bool UsesSmallestPhoto { get; init; }

    /// <inheritdoc cref="ApiClient.IsStrict"/>
    public bool IsStrict { get; init; }

    /// <summary>Maximum requests in flight of each kind. Further requests are skipped. Default: 400.</summary>
    public int InFlightMax { get; init; } = 400;

    /// <summary>How long clients wait for a response, or null for the default of <see cref="ApiClient"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether clients may submit a job more than once. Default: true.</summary>
    public bool ResubmitsJobs { get; init; } = true;
}
