namespace Millrace.Management.Store;

/// <summary>The latest status report of an edge process.</summary>
internal sealed class EdgeReportRow
{
    /// <summary>The region's name, or an empty string if the installation has no region records.</summary>
    public required string Region { get; set; }

    /// <summary>The edge's feed reader ID, which is different after each restart.</summary>
    public required string Edge { get; set; }

    public required DateTimeOffset SeenAt { get; set; }

    /// <summary>Whether the edge sent the report while shutting down.</summary>
    public required bool IsFinal { get; set; }

    /// <summary>The <see cref="Core.Status.EdgeReport"/> as JSON.</summary>
    public required string Report { get; set; }
}

/// <summary>
/// The responses of an edge process in one hour. The rows outlive the process, so that replacing the edges does not
/// reset the region's availability.
/// </summary>
internal sealed class EdgeHourRow
{
    /// <inheritdoc cref="EdgeReportRow.Region"/>
    public required string Region { get; set; }

    public required DateTimeOffset At { get; set; }

    public required string Edge { get; set; }

    public required long Good { get; set; }

    public required long Bad { get; set; }

    public required long Shed { get; set; }
}

/// <summary>A request to release an image from quarantine in one region.</summary>
internal sealed class QuarantineReleaseRow
{
    /// <inheritdoc cref="EdgeReportRow.Region"/>
    public required string Region { get; set; }

    public required string Fingerprint { get; set; }

    /// <summary>The time of the latest crash that the request covers.</summary>
    public required DateTimeOffset LastAt { get; set; }

    /// <summary>The time at which the quarantine ends anyway, after which the row can be deleted.</summary>
    public required DateTimeOffset ExpiresAt { get; set; }

    public required string Actor { get; set; }
}
