namespace Millrace.Management.Store;

/// <summary>A cache purge that the feed still carries.</summary>
internal sealed class PurgeRow
{
    /// <summary>The position in the purge feed. See <see cref="Core.Purges.CachePurge.Position"/>.</summary>
    public required long Position { get; set; }

    public required DateTimeOffset At { get; set; }

    /// <summary>The tenant ID, or null if the purge applies to all tenants.</summary>
    public string? Tenant { get; set; }

    /// <summary>The text of a <see cref="Core.Purges.PurgeScope"/>, or null for all images of all tenants.</summary>
    public string? Scope { get; set; }
}
