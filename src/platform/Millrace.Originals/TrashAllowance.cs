namespace Millrace.Originals;

/// <summary>
/// The size up to which a tenant's trash does not count as stored bytes: the peak of the originals' size during the
/// trash's period, and at least <see cref="BytesMin"/>. Not thread-safe.
/// </summary>
/// <param name="trash">The trash of <paramref name="commit"/>.</param>
internal sealed class TrashAllowance(
    CommitLog log, string tenant, IndexCommit commit, TrashState trash, DateTimeOffset now)
{
    public const long BytesMin = 32L << 20;

    private long? _peak;

    /// <summary>Returns the part of a trash that counts as stored bytes after a change.</summary>
    /// <param name="livePeak">The highest size of the originals during the change.</param>
    public async ValueTask<long> GetExcessAsync(long trashBytes, long livePeak, CancellationToken cancellationToken)
    {
        // Most trashes are too small to need a read of the history.
        var allowance = Math.Max(BytesMin, livePeak);
        if (trashBytes > allowance) allowance = Math.Max(allowance, await ReadPeakAsync(cancellationToken));
        return Math.Max(0, trashBytes - allowance);
    }

    /// <summary>Returns the peak of the originals' size during the trash's period.</summary>
    public async ValueTask<long> ReadPeakAsync(CancellationToken cancellationToken)
    {
        if (_peak is { } known) return known;

        // A clock that is ahead must not move the start past an entry.
        var start = now - trash.Keep;
        if (TrashedOriginal.GetFirstTime(trash.Root) is { } oldest && oldest < start) start = oldest;
        var firstDay = DateOnly.FromDateTime(start.UtcDateTime);
        var days = await log.ReadDaysAsync(tenant, commit, cancellationToken);
        var opening = days.LastOrDefault(each => each.Day < firstDay).Closing;
        var imported = trash.ImportedPeak?.At >= start ? trash.ImportedPeak.Bytes : 0;
        var peaks = days.Where(each => each.Day >= firstDay).Select(each => each.Peak);
        _peak = peaks.Append(opening).Append(imported).Max();
        return _peak.Value;
    }
}

/// <summary>The size of a tenant's trash, and its <see cref="TrashAllowance"/>.</summary>
public sealed record TrashSize(long Bytes, long AllowanceBytes);
