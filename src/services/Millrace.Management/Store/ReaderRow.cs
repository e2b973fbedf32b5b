using Millrace.Core.Identity;

namespace Millrace.Management.Store;

/// <summary>A feed reader and the time of its last heartbeat.</summary>
internal sealed class ReaderRow
{
    public required string Id { get; set; }

    public required IdentityRole Role { get; set; }

    /// <summary>The region that the reader named, or null if it named none.</summary>
    public string? Region { get; set; }

    public required DateTimeOffset SeenAt { get; set; }
}
