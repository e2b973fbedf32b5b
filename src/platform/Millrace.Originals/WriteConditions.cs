using Millrace.Imaging.Transforms;

namespace Millrace.Originals;

/// <summary>The conditions of an upload or a deletion. They are evaluated atomically with the write.</summary>
public sealed record WriteConditions
{
    /// <summary>The list item that matches every existing original.</summary>
    public const string Any = "*";

    public static WriteConditions None { get; } = new();

    /// <summary>The entity tags of which the current original must have one, or null for no condition.</summary>
    public IReadOnlyList<string>? IfMatch { get; init; }

    /// <summary>The entity tags that the current original must not have, or null for no condition.</summary>
    public IReadOnlyList<string>? IfNoneMatch { get; init; }

    /// <summary>
    /// The limit on the tenant's stored bytes, which include the trash above its allowance, or null for no limit. A
    /// write that does not increase them is allowed, unless it takes the originals alone above the limit.
    /// </summary>
    public long? StoredBytesMax { get; init; }

    /// <summary>The size beyond which no replacement may fill the trash, or null for no limit.</summary>
    public long? TrashBytesMax { get; init; }

    /// <summary>The latest allowed modification time, to the second, or null for no condition.</summary>
    public DateTimeOffset? IfUnmodifiedSince { get; init; }

    /// <summary>The limit on the tenant's garbage, which is checked before the write, or null for no limit.</summary>
    public GarbageLimit? Garbage { get; init; }

    /// <summary>Whether an upload may replace different bytes.</summary>
    public bool MayReplace { get; init; } = true;

    /// <summary>Whether a replaced or deleted original goes to the trash.</summary>
    public bool UsesTrash { get; init; }

    /// <summary>Whether an upload of the current bytes stores a new version, which records its request.</summary>
    public bool RewritesIdentical { get; init; }

    /// <summary>The stamp from <see cref="ErasureMarks"/> that the path must still have, or null.</summary>
    public string? ErasureStamp { get; init; }

    /// <summary>
    /// For a copy from another store, returns whether that store still has the file. The check is part of the commit,
    /// because another process may have moved the file meanwhile, and the tenant may have deleted that copy.
    /// </summary>
    internal Func<CancellationToken, Task<bool>>? IsInSource { get; init; }

    /// <summary>Whether a deletion removes a file that has been copied to another store.</summary>
    internal bool IsTransferred { get; init; }

    /// <summary>Evaluates <see cref="IfMatch"/> or, if there is none, <see cref="IfUnmodifiedSince"/>.</summary>
    public bool IsUnchanged(StoredOriginal? current) => IfMatch is not null
        ? Matches(IfMatch, current)
        : !(current?.ModifiedAt.ToUnixTimeSeconds() > IfUnmodifiedSince?.ToUnixTimeSeconds());

    /// <summary>Returns whether an original exists and has one of the entity tags.</summary>
    public static bool Matches(IReadOnlyList<string> tags, StoredOriginal? original) =>
        original is not null && (tags.Contains(Any) || tags.Contains(original.ETag));

    /// <summary>Evaluates all conditions but the limits.</summary>
    /// <param name="proposed">The new original, or null for a deletion.</param>
    internal WriteStatus Evaluate(StoredOriginal? current, StoredOriginal? proposed)
    {
        if (proposed is not null && current?.IsResultOf(proposed.Request, proposed.Sha256) == true)
            return WriteStatus.Repeated;
        if (!AreMet(current)) return WriteStatus.PreconditionFailed;
        if (proposed is null) return current is null ? WriteStatus.NotFound : WriteStatus.Written;
        var replaces = current is not null && current.Sha256 != proposed.Sha256;
        return replaces && !MayReplace ? WriteStatus.MayNotReplace : WriteStatus.Written;
    }

    internal WriteStatus CheckLimits(StorageSize before, StorageSize after, bool isRestore)
    {
        if (GrowsAbove(StoredBytesMax, before.StoredBytes, after.StoredBytes)) return WriteStatus.LimitExceeded;
        if (GrowsAbove(StoredBytesMax, before.LiveBytes, after.LiveBytes)) return WriteStatus.LimitExceeded;

        // A restore only exchanges two files, and must be able to undo the replacements that have filled the trash.
        if (isRestore) return WriteStatus.Written;
        var isFull = GrowsAbove(TrashBytesMax, before.TrashBytes, after.TrashBytes);
        return isFull ? WriteStatus.TrashLimitExceeded : WriteStatus.Written;
    }

    internal WriteResult EvaluateFocalPoint(StoredOriginal? current, FocalPoint? point)
    {
        if (current is null) return new(WriteStatus.NotFound, null, null);
        if (!AreMet(current)) return new(WriteStatus.PreconditionFailed, current, current);
        var status = current.FocalPoint == point ? WriteStatus.Repeated : WriteStatus.Written;
        return new(status, current, current.WithFocalPoint(point));
    }

    private bool AreMet(StoredOriginal? current) =>
        IsUnchanged(current) && (IfNoneMatch is null || !Matches(IfNoneMatch, current));

    private static bool GrowsAbove(long? limit, long before, long after) => after > before && after > limit;
}

/// <summary>The outcome of an upload or a deletion.</summary>
public enum WriteStatus
{
    Written,
    PreconditionFailed,
    LimitExceeded,
    TrashLimitExceeded,

    /// <summary>There is no original to delete, move or change.</summary>
    NotFound,

    /// <summary>The original already has this content, for example from an earlier attempt.</summary>
    Repeated,

    /// <summary>The tenant's garbage is above its limit and too recent to delete.</summary>
    TooMuchGarbage,

    /// <summary>The file to restore is missing or does not match its hash.</summary>
    Damaged,

    /// <summary>The path has another file, and <see cref="WriteConditions.MayReplace"/> is false.</summary>
    MayNotReplace,

    /// <summary>The permission for a single upload has already been used.</summary>
    ClaimTaken,

    /// <summary>The path has been erased since <see cref="WriteConditions.ErasureStamp"/> was read.</summary>
    Erased,
}

/// <summary>The result of an upload or a deletion.</summary>
/// <param name="Before">The original at the path before the write, or null if there was none.</param>
/// <param name="After">The original at the path after the write, or null if there is none.</param>
public sealed record WriteResult(WriteStatus Status, StoredOriginal? Before, StoredOriginal? After)
{
    /// <summary>Whether the write has taken effect, now or earlier.</summary>
    public bool IsAccepted => Status is WriteStatus.Written or WriteStatus.Repeated;
}
