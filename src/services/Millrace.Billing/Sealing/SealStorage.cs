using Millrace.Billing.Raw;
using Millrace.Billing.Sql;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>The local disk and aggregation operations used for sealing. Owned and disposed by the sealer.</summary>
internal interface ISealStorage : IDisposable
{
    /// <summary>Downloads objects to the local disk and verifies their hashes.</summary>
    Task<IReadOnlyList<StagedObject>> DownloadAsync(
        IReadOnlyList<(ObjectKey Key, string Hash)> downloads, IProgress<StagingProgress>? progress,
        CancellationToken cancellationToken);

    /// <inheritdoc cref="StagingArea.Remove"/>
    void Remove(IEnumerable<string> hashes);

    /// <inheritdoc cref="HourAggregator.Sum"/>
    SummedHour Sum(
        DateTimeOffset hour, IReadOnlyList<(RawSegment Segment, string Path)> segments,
        IReadOnlyList<PlanBoundary> cuts,
        IReadOnlyList<string> before);

    /// <inheritdoc cref="HourAggregator.GetSequenceRanges"/>
    List<SequenceRange> GetSequenceRanges(IReadOnlyList<string> paths);

    /// <summary>Reads a local totals file.</summary>
    Task<byte[]> ReadAsync(string path, CancellationToken cancellationToken);
}

/// <summary>Implements <see cref="ISealStorage"/> with a local directory and an embedded DuckDB instance.</summary>
internal sealed class SealStorage : ISealStorage
{
    private readonly StagingArea _staging;
    private readonly DuckDbEngine _engine;
    private readonly HourAggregator _sums;

    public SealStorage(IObjectStore store, BillingOptions options)
    {
        _staging = new StagingArea(store, options);
        _engine = new DuckDbEngine(options);
        _sums = new HourAggregator(_engine, _staging);
    }

    public Task<IReadOnlyList<StagedObject>> DownloadAsync(
        IReadOnlyList<(ObjectKey Key, string Hash)> downloads, IProgress<StagingProgress>? progress,
        CancellationToken cancellationToken) => _staging.DownloadAsync(downloads, progress, cancellationToken);

    public void Remove(IEnumerable<string> hashes) => _staging.Remove(hashes);

    public SummedHour Sum(
        DateTimeOffset hour, IReadOnlyList<(RawSegment Segment, string Path)> segments,
        IReadOnlyList<PlanBoundary> cuts,
        IReadOnlyList<string> before) => _sums.Sum(hour, segments, cuts, before);

    public List<SequenceRange> GetSequenceRanges(IReadOnlyList<string> paths) => _sums.GetSequenceRanges(paths);

    public Task<byte[]> ReadAsync(string path, CancellationToken cancellationToken) =>
        File.ReadAllBytesAsync(path, cancellationToken);

    public void Dispose() => _engine.Dispose();
}
