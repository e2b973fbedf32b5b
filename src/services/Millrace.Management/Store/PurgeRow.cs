namespace Millrace.Management.Store;

/// <summary>A cache purge that the feed still carries.</summary>
internal sealed class PurgeRow
{
    /// <summary>The <see cref="Tenant"/> of every automatic purge of an outdated original. No ID is like it.</summary>
    public const string Automatic = "(automatic)";

    /// <summary>The position in the purge feed. See <see cref="Core.Purges.CachePurge.Position"/>.</summary>
    public required long Position { get; set; }

    public required DateTimeOffset At { get; set; }

    /// <summary>The tenant ID, <see cref="Automatic"/>, or null if the purge applies to all tenants.</summary>
    public string? Tenant { get; set; }

    /// <summary>The text of a <see cref="Core.Purges.PurgeScope"/>, or null for all images of all tenants.</summary>
    public string? Scope { get; set; }
}
