namespace Millrace.Client;

/// <summary>A deleted or replaced original that can be restored.</summary>
public sealed record TrashEntry
{
    /// <summary>Identifies the entry. A path can have several entries.</summary>
    public required string Id { get; init; }

    /// <summary>Why the original is in the trash: <c>deleted</c> or <c>replaced</c>.</summary>
    public required string Reason { get; init; }

    /// <summary>The original as it was before.</summary>
    public required Original Original { get; init; }

    /// <summary>When the original was deleted or replaced.</summary>
    public DateTimeOffset DeletedAt { get; init; }

    /// <summary>When the entry expires.</summary>
    public DateTimeOffset ExpiresAt { get; init; }
}

/// <summary>Selects entries of the trash. The default selects all.</summary>
public sealed record TrashFilter
{
    /// <summary>The text with which the paths must start, such as <c>shoes/</c>.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>The earliest time of deletion or replacement.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The latest time of deletion or replacement.</summary>
    public DateTimeOffset? Until { get; init; }
}

/// <summary>The period and the size of a tenant's trash.</summary>
/// <param name="Keep">The period for which entries are kept.</param>
/// <param name="Count">The number of entries.</param>
/// <param name="Bytes">The size of all entries.</param>
public sealed record TrashStatus(TimeSpan Keep, long Count, long Bytes);

/// <summary>The result of restoring several originals.</summary>
/// <param name="Restored">The number of restored originals. It is too low if a response was lost.</param>
/// <param name="Skipped">The entries that were not restored, one for each path.</param>
public sealed record RestoreResult(long Restored, IReadOnlyList<SkippedEntry> Skipped);

/// <summary>An entry that was not restored.</summary>
/// <param name="Id">The ID of the entry.</param>
/// <param name="Path">The entry's path, or null if the API key cannot read originals.</param>
/// <param name="Code">
/// The error code, such as <c>precondition-failed</c> if another file has the path.
/// </param>
public sealed record SkippedEntry(string Id, string? Path, string Code);
