using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Status;

/// <summary>Settings for the status reports that an edge sends to the management service.</summary>
public sealed record StatusOptions
{
    public const string Section = "Edge:Status";

    /// <summary>
    /// Time between the status reports from which the management service builds the region overview. A release from
    /// quarantine through the management API takes effect within this time. Range: 1 second to 5 minutes. Default: 10
    /// seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(10);
}
