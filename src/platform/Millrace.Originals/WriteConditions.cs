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
    /// The limit on the size of all of the tenant's originals, or null for no limit. A write that does not increase
    /// the size is always allowed.
    /// </summary>
    public long? StoredBytesMax { get; init; }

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

    /// <summary>Evaluates <see cref="IfMatch"/> or, if there is none, <see cref="IfUnmodifiedSince"/>.</summary>
    public bool IsUnchanged(StoredOriginal? current) => IfMatch is not null
        ? Matches(IfMatch, current)
        : !(current?.ModifiedAt.ToUnixTimeSeconds() > IfUnmodifiedSince?.ToUnixTimeSeconds());

    /// <summary>Returns whether an original exists and has one of the entity tags.</summary>
    public static bool Matches(IReadOnlyList<string> tags, StoredOriginal? original) =>
        original is not null && (tags.Contains(Any) || tags.Contains(original.ETag));

    /// <param name="proposed">The new original, or null for a deletion.</param>
    /// <param name="storedBytes">The size of all of the tenant's originals before the write.</param>
    internal WriteResult Evaluate(StoredOriginal? current, StoredOriginal? proposed, long storedBytes)
    {
        var status = proposed is not null && current?.IsResultOf(proposed.Request, proposed.Sha256) == true
            ? WriteStatus.Repeated
            : GetStatus(current, proposed, storedBytes);
        return new(status, current, status == WriteStatus.Written ? proposed : current, storedBytes);
    }

    internal WriteResult EvaluateFocalPoint(StoredOriginal? current, FocalPoint? point, long storedBytes)
    {
        if (current is null) return new(WriteStatus.NotFound, null, null, storedBytes);
        if (!AreMet(current)) return new(WriteStatus.PreconditionFailed, current, current, storedBytes);
        var status = current.FocalPoint == point ? WriteStatus.Repeated : WriteStatus.Written;
        return new(status, current, current.WithFocalPoint(point), storedBytes);
    }

    private WriteStatus GetStatus(StoredOriginal? current, StoredOriginal? proposed, long storedBytes)
    {
        if (!AreMet(current)) return WriteStatus.PreconditionFailed;
        if (proposed is null) return current is null ? WriteStatus.NotFound : WriteStatus.Written;
        if (!MayReplace && current is not null && current.Sha256 != proposed.Sha256) return WriteStatus.MayNotReplace;
        var addedBytes = proposed.Bytes - (current?.Bytes ?? 0);
        return Fits(addedBytes, storedBytes) ? WriteStatus.Written : WriteStatus.LimitExceeded;
    }

    private bool AreMet(StoredOriginal? current) =>
        IsUnchanged(current) && (IfNoneMatch is null || !Matches(IfNoneMatch, current));

    private bool Fits(long growth, long storedBytes) =>
        growth <= 0 || StoredBytesMax is not { } limit || storedBytes + growth <= limit;
}

/// <summary>The outcome of an upload or a deletion.</summary>
public enum WriteStatus
{
    Written,
    PreconditionFailed,
    LimitExceeded,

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
}

/// <summary>The result of an upload or a deletion.</summary>
/// <param name="Before">The original at the path before the write, or null if there was none.</param>
/// <param name="After">The original at the path after the write, or null if there is none.</param>
/// <param name="StoredBytesBefore">The size of all of the tenant's originals before the write.</param>
public sealed record WriteResult(
    WriteStatus Status, StoredOriginal? Before, StoredOriginal? After, long StoredBytesBefore);
