using System.Globalization;
using Millrace.Billing.Raw;
using Millrace.Billing.Sealing;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Archive;

/// <summary>
/// Moves old segments to the cold store, one day at a time. Writes and verifies the volumes, appends the manifest, and
/// only then deletes the segments from the hot store. The next run resumes an interrupted run. Not thread-safe.
/// </summary>
/// <param name="sources">The stores within <paramref name="hot"/> whose segments are archived.</param>
internal sealed class Archiver(
    IObjectStore hot, ColdStore cold, SealLog log, BillingOptions billing, ArchiveOptions options, TimeProvider time,
    IReadOnlyList<UsageSource> sources)
{
    private readonly string _work =
        Directory.CreateDirectory(Path.Combine(billing.TemporaryFolder, "archive")).FullName;

    private readonly RawSegmentCatalog _listing = new(hot, billing);

    /// <summary>Archives every day whose usage is old enough and has been billed.</summary>
    /// <exception cref="ObjectStoreException">A request to the hot or cold store failed.</exception>
    /// <exception cref="InvalidDataException">The manifest chain is broken, so nothing can be appended.</exception>
    public async Task<ArchiveRun> RunAsync(CancellationToken cancellationToken)
    {
        await log.ReadAsync(cancellationToken);
        var chain = new ArchiveChain(hot, cold.Objects);
        await chain.ReadAsync(cancellationToken);
        if (chain.Faults.Count > 0)
            throw new InvalidDataException($"The archive is damaged: {string.Join(" ", chain.Faults)}");
        var run = new ArchiveRun();
        var segments = new List<RawSegment>();
        foreach (var source in sources)
            segments.AddRange(await _listing.ListAsync(source, DateTimeOffset.UnixEpoch, cancellationToken));
        foreach (var day in segments.GroupBy(segment => GetDayStart(segment.Hour)).OrderBy(day => day.Key))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (day.Key.AddDays(1 + options.HotDays) > time.GetUtcNow()) continue;
            await RunAsync(day.Key, [.. day], chain, run, cancellationToken);
        }
        return run;
    }

    private async Task RunAsync(
        DateTimeOffset day, List<RawSegment> segments, ArchiveChain chain, ArchiveRun run,
        CancellationToken cancellationToken)
    {
        var name = FormatDay(day);
        if (await GetSkipReasonAsync(day, cancellationToken) is { } reason)
        {
            run.AddSkippedDay(name, reason);
            return;
        }
        var earlier = chain.Manifests.Where(manifest => manifest.Day == name)
            .SelectMany(manifest => manifest.Volumes).ToList();
        var packed = earlier.SelectMany(volume => volume.Files).Select(file => file.Key).ToHashSet();
        var fresh = segments.Where(segment => !packed.Contains(segment.Key.ToString())).ToList();
        if (fresh.Count > 0)
        {
            var volumes = await PackAsync(day, fresh, run, cancellationToken);
            if (volumes is null) return;
            var isMine = await chain.AppendAsync(
                (number, previous) => new ArchiveManifest
                {
                    Number = number,
                    Previous = previous,
                    Day = name,
                    KeepUntil = day.AddDays(options.RetentionDays),
                    Volumes = volumes,
                },
                cancellationToken);
            if (!isMine) throw new IOException("Another process has updated the archive. Run the command again.");
            run.AddManifest(chain.Manifests[^1]);
        }
        await RemoveAsync(await SelectDueAsync(fresh, cancellationToken), run, cancellationToken);
        var restored = await SelectDueAsync(segments.Except(fresh), cancellationToken);
        if (await FindMismatchAsync(restored, earlier, cancellationToken) is { } mismatch)
            run.AddSkippedDay(name, mismatch);
        else await RemoveAsync(restored, run, cancellationToken);
    }

    private async Task<string?> GetSkipReasonAsync(DateTimeOffset day, CancellationToken cancellationToken)
    {
        for (var hour = day; hour < day.AddDays(1); hour = hour.AddHours(1))
        {
            if (!log.IsSealed(hour) && hour >= log.First)
                return $"usage for the hour starting at {hour:HH}:00 UTC is not sealed (finalized)";
        }
        var close = BillingKeys.Close(Period.FromTime(day));
        return await hot.HeadAsync(close, cancellationToken) is null
            ? $"{Period.FromTime(day)} has not been billed"
            : null;
    }

    private async Task<List<ArchiveVolume>?> PackAsync(
        DateTimeOffset day, List<RawSegment> segments, ArchiveRun run, CancellationToken cancellationToken)
    {
        var volumes = new List<ArchiveVolume>();
        var waiting = new Queue<RawSegment>(
            segments.OrderBy(segment => segment.Key.ToString(), StringComparer.Ordinal));
        while (waiting.Count > 0)
        {
            var path = Path.Combine(_work, "volume.tar");
            await using (var writer = new VolumeWriter(path, day))
            {
                while (waiting.Count > 0 && writer.Bytes < options.VolumeMebibytes * 1024L * 1024)
                {
                    if (await AddAsync(writer, waiting.Dequeue(), cancellationToken) is not { } fault) continue;
                    run.AddSkippedDay(FormatDay(day), fault);
                    return null;
                }
                var (bytes, hash) = await writer.CompleteAsync(cancellationToken);
                var key = ArchiveSerializer.GetVolumeKey(FormatDay(day), hash);
                volumes.Add(new ArchiveVolume(key.ToString(), bytes, hash, writer.Files));
            }
            await StoreAsync(path, volumes[^1], cancellationToken);
            File.Delete(path);
        }
        return volumes;
    }

    private async Task<string?> AddAsync(VolumeWriter writer, RawSegment segment, CancellationToken cancellationToken)
    {
        var manifestKey = UsageKeys.Manifest(segment.Key);
        var text = await SmallObjects.ReadAsync(hot, manifestKey, UsageSerializer.BytesMax, cancellationToken);
        var parsed = text is null ? "The manifest is missing." : UsageSerializer.ReadManifest(text);
        if (parsed.Value is not { } manifest) return $"'{manifestKey}': {parsed.Error}";
        var bytes = await SmallObjects.ReadAsync(hot, segment.Key, int.MaxValue, cancellationToken);
        if (bytes is null) return $"the segment '{segment.Key}' is missing, although its manifest exists";
        if (SmallObjects.Hash(bytes) != manifest.Hash)
            return $"the segment '{segment.Key}' is corrupt: its hash does not match its manifest";
        await writer.AddAsync(segment.Key, bytes, cancellationToken);
        await writer.AddAsync(manifestKey, text!, cancellationToken);
        return null;
    }

    // The key contains the content hash, so an existing object should be identical. Reading it back verifies that.
    private async Task StoreAsync(string path, ArchiveVolume volume, CancellationToken cancellationToken)
    {
        await using (var file = File.OpenRead(path))
        {
            var key = ObjectKey.Parse(volume.Key);
            await cold.Objects.PutAsync(key, file, volume.Bytes, PutMode.Create, cancellationToken);
        }
        var faults = await VolumeReader.ReadAsync(cold.Objects, volume, take: null, cancellationToken);
        if (faults.Count > 0)
        {
            throw new InvalidDataException(
                $"The uploaded archive volume failed verification: {string.Join(" ", faults)}");
        }
    }

    private async Task<List<RawSegment>> SelectDueAsync(
        IEnumerable<RawSegment> segments, CancellationToken cancellationToken)
    {
        List<RawSegment> due = [];
        foreach (var segment in segments)
        {
            var head = await hot.HeadAsync(segment.Key, cancellationToken);
            if (head is not { } found || found.ModifiedAt + options.RestoredFor <= time.GetUtcNow()) due.Add(segment);
        }
        return due;
    }

    // A manifest of an earlier run does not prove that its volumes still exist, or that a key still has the same data.
    private async Task<string?> FindMismatchAsync(
        List<RawSegment> segments, List<ArchiveVolume> volumes, CancellationToken cancellationToken)
    {
        var keys = segments.Select(segment => segment.Key.ToString()).ToHashSet();
        foreach (var volume in volumes.Where(volume => volume.Files.Any(file => keys.Contains(file.Key))))
        {
            if (await VolumeReader.ReadAsync(cold.Objects, volume, take: null, cancellationToken) is [var fault, ..])
                return $"{fault} The main store keeps its copy of the day until the volume has been restored";
            foreach (var file in volume.Files.Where(file => keys.Contains(file.Key)))
            {
                var bytes = await SmallObjects.ReadAsync(
                    hot, ObjectKey.Parse(file.Key), int.MaxValue, cancellationToken);
                if (bytes is not null && SmallObjects.Hash(bytes) != file.Hash)
                    return $"'{file.Key}' differs from its archived copy. Delete it if the archived copy is correct";
            }
        }
        return null;
    }

    // Delete each segment before its manifest. Segments are discovered through their manifests, so a crash in the
    // opposite order would leave an orphaned segment.
    private async Task RemoveAsync(List<RawSegment> segments, ArchiveRun run, CancellationToken cancellationToken)
    {
        foreach (var segment in segments)
        {
            await hot.DeleteAsync(segment.Key, cancellationToken);
            await hot.DeleteAsync(UsageKeys.Manifest(segment.Key), cancellationToken);
            run.RecordRemovedSegment();
        }
    }

    private static DateTimeOffset GetDayStart(DateTimeOffset hour) => new(hour.UtcDateTime.Date, TimeSpan.Zero);

    private static string FormatDay(DateTimeOffset day) =>
        day.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}

/// <summary>The result of an archive run.</summary>
internal sealed class ArchiveRun
{
    private readonly List<ArchiveManifest> _packed = [];
    private readonly List<(string Day, string Reason)> _left = [];

    /// <summary>The manifests that this run appended.</summary>
    public IReadOnlyList<ArchiveManifest> Manifests => _packed;

    /// <summary>The days that were old enough to archive but were skipped, each with the reason.</summary>
    public IReadOnlyList<(string Day, string Reason)> SkippedDays => _left;

    /// <summary>Number of segments deleted from the hot store.</summary>
    public int SegmentsRemoved { get; private set; }

    public void AddManifest(ArchiveManifest manifest) => _packed.Add(manifest);

    public void AddSkippedDay(string day, string reason) => _left.Add((day, reason));

    public void RecordRemovedSegment() => SegmentsRemoved++;
}
