using System.ComponentModel;

namespace Millrace.Edge.Erasure;

/// <summary>The state of an erasure. Clients add up the counts of all responses, so only the last has any.</summary>
internal sealed record ErasureDto(
    [property: Description("The number of erased originals.")] int Originals,
    [property: Description("The number of erased entries of the trash.")] int TrashEntries,
    [property: Description("The number of erased jobs, with their webhook deliveries.")] int Jobs,
    [property: Description("The number of erased events of uploads.")] int Events,
    [property: Description("The number of erased unfinished and temporary uploads.")] int Uploads,
    [property: Description("Whether the erasure is complete. Until then, all counts are 0.")] bool Complete)
{
    public static ErasureDto Nothing { get; } = new(0, 0, 0, 0, 0, false);

    [Description("The ID of the erasure, unless it is complete. Repeat the request with this value as its cursor.")]
    public string? Next { get; init; }

    [Description("What the erasure is waiting for, unless it is complete.")]
    public string? WaitingFor { get; init; }

    [Description("True if a bucket with versioning keeps the erased objects until its old versions expire.")]
    public bool? VersionsRemain { get; init; }

    public static ErasureDto Waiting(string waitingFor) => Nothing with { WaitingFor = waitingFor };

    /// <summary>Combines two complete parts, such as those of two regions.</summary>
    public ErasureDto Add(ErasureDto other) => new(
        Originals + other.Originals, TrashEntries + other.TrashEntries, Jobs + other.Jobs, Events + other.Events,
        Uploads + other.Uploads, Complete: true)
    {
        VersionsRemain = VersionsRemain ?? other.VersionsRemain,
    };
}

/// <summary>One region's part of an erasure.</summary>
internal sealed record RegionErasureDto(
    [property: Description("The region that responds.")] string Region, ErasureDto Part);
