using Millrace.Core.Identity;

namespace Millrace.Management.Store;

/// <summary>The current version of a plan.</summary>
internal sealed class PlanRow : IRevised
{
    public required string Id { get; set; }

    /// <summary>The current version number, starting at 1.</summary>
    public required int Version { get; set; }

    /// <summary>The plan terms as JSON.</summary>
    public required string Terms { get; set; }

    public bool IsRemoved { get; set; }

    public long Revision { get; set; }

    public ulong ComputeDigest(long revision) => IdentityDigest.ComputeHash("plan", Id, revision);
}

/// <summary>An immutable version in a plan's history.</summary>
internal sealed class PlanVersionRow
{
    public required string Plan { get; set; }

    public required int Version { get; set; }

    public required DateTimeOffset From { get; set; }

    public required string Terms { get; set; }
}
