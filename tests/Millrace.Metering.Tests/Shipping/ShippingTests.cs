using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Metering.Shipping;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Shipping;

public sealed class ShippingTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly FakeTimeProvider _time = new(Recorder.Noon.AddMinutes(59).AddSeconds(30));
    private readonly MemoryUsageLedger _ledger = new();
    private readonly MemoryObjectStore _store = new();

    [Fact]
    public async Task Ship_RecordsSpanningTwoHours_MatchExactlyInBothStores()
    {
        using var recorder = Start();
        var made = recorder.Record(70);
        _time.Advance(TimeSpan.FromMinutes(1));
        made.AddRange(recorder.Record(50));
        await recorder.ShipAsync();

        Assert.Equal(ComputeSums(made), _ledger.Sums());
        Assert.Equal([70, 50], RawSegments.Manifests(_store).Select(manifest => (int)manifest.Records));
        var keys = _store.Keys.Where(key => key.EndsWith(".parquet", StringComparison.Ordinal)).ToList();
        Assert.Contains("/region=local/date=2026-11-25/hour=12/edge-1.", keys[0], StringComparison.Ordinal);
        Assert.Contains("/hour=13/", keys[1], StringComparison.Ordinal);
        Assert.Empty(recorder.Pipeline.Errors);
    }

    [Fact]
    public async Task Ship_WritesSegmentsWhoseColumnsDuckDbCanRead()
    {
        using var recorder = Start();
        var made = recorder.Record(30);
        await recorder.ShipAsync();

        var rows = RawSegments.Query(_store, $"SELECT {string.Join(", ", Columns)} FROM usage ORDER BY sequence");

        Assert.Equal(made.Count, rows.Count);
        foreach (var (record, row) in made.Zip(rows))
        {
            Assert.Equal(
                [
                    record.Id.ToString(), record.Tenant, record.At.ToUnixTimeMilliseconds(), (int)record.Lane,
                    (int)record.Class, "jpeg", record.Result is null ? "" : "webp", record.BytesIn, record.BytesOut,
                    record.Pixels, record.Results, record.Status, (long)record.Duration.TotalMicroseconds,
                    record.IsBillable, Recorder.Name, recorder.Pipeline.Journal.Epoch.Name.Epoch,
                    (long)made.IndexOf(record) + 1, 0L,
                ],
                row);
        }
    }

    [Fact]
    public async Task Ship_WithSeveralRowGroups_StoresEachRecordOnceInItsHour()
    {
        const int Group = RawDelivery.GroupRecords;
        using var recorder = Start(options => options with { FileBytes = 256 * 1024 });
        var start = _time.GetUtcNow();
        var made = recorder.Record(Group + 1);
        _time.Advance(TimeSpan.FromSeconds(1));
        made.AddRange(recorder.Record(9));
        _time.Advance(TimeSpan.FromMinutes(1));
        made.AddRange(recorder.Record(Group));
        await recorder.ShipAsync();

        Assert.Equal(
            [(1, Group + 10, start, start.AddSeconds(1)), (Group + 11, Group, _time.GetUtcNow(), _time.GetUtcNow())],
            RawSegments.Manifests(_store).Select(one => (one.First, one.Records, one.EarliestAt, one.LatestAt)));
        Assert.Equal(
            made.Select(record => record.Id.ToString()),
            RawSegments.Query(_store, "SELECT id FROM usage ORDER BY sequence").Select(row => (string)row[0]));
    }

    [Fact]
    public async Task Ship_AJobFromAnEarlierHour_GoesToThatHourAndIsListedInTheBatch()
    {
        using var recorder = Start();
        var made = recorder.Record(5);
        var job = Recorder.CreateRecord("late", Recorder.Noon.AddHours(-3), Lane.Bulk);
        recorder.Pipeline.Journal.Record(job);
        made.AddRange(recorder.Record(5));
        await recorder.ShipAsync();

        var hours = RawSegments.Query(_store, "SELECT hour, count(*)::INT FROM usage GROUP BY hour ORDER BY hour");

        Assert.Equal([["09", 1], ["12", 10]], hours.Select(row => new[] { row[0].ToString()!, row[1] }));
        Assert.Equal(job, _ledger.Batches.Single().Jobs.Single());
        Assert.Equal(ComputeSums([.. made, job]), _ledger.Sums());
    }

    [Fact]
    public async Task Ship_AJobWithSeveralResultClasses_StoresTheCountPerClass()
    {
        using var recorder = Start();
        var job = Recorder.CreateRecord("a", _time.GetUtcNow(), Lane.Bulk) with
        {
            Class = UsageClass.Avif,
            Results = 4,
            Counts = new ResultCounts(3, 1, 0),
            IsBillable = true,
        };
        recorder.Pipeline.Journal.Record(job);
        recorder.Pipeline.Journal.Record(job with { Id = Guid.Empty, Counts = null });
        await recorder.ShipAsync();

        var rows = RawSegments.Query(
            _store, "SELECT results, avif_results, animation_results FROM usage ORDER BY sequence");

        Assert.Equal([[4, 1, 0], [4, DBNull.Value, DBNull.Value]], rows);
        Assert.Equal([3L, 5L], _ledger.Sums().Select(sum => sum.Billable));
    }

    [Fact]
    public async Task Ship_WhenTheLedgerStaysDown_KeepsJournalSpaceFree()
    {
        using var log = new LogLines();
        using var recorder = new Recorder(_folder.Path, _ledger, _store, _time, options => options with
        {
            JournalBytesMax = 128 * 1024,
            BatchRecordsMax = 200,
        }, log);
        await recorder.ShipAsync();
        _ledger.Failure = new StoreFailure(1, Happens: false, Lasts: true);
        for (var turn = 0; turn < 60; turn++)
        {
            Assert.Null(recorder.Pipeline.Journal.RejectionReason);
            recorder.Record(100);
            FlushJournal(recorder);
            await recorder.ShipAsync();
            _time.Advance(TimeSpan.FromMinutes(6));
        }
        _ledger.Heal();
        var after = recorder.Record(10);
        await recorder.ShipAsync();
        await recorder.ShipAsync();

        Assert.Equal(6_010, RawSegments.Manifests(_store).Sum(manifest => manifest.Records));
        Assert.Equal(6_010, _ledger.Epochs.Single().Delivered);
        var counted = _ledger.Sums().Sum(sum => sum.Answers);
        Assert.InRange(counted, after.Count, 6_000);
        Assert.Empty(recorder.Pipeline.Errors);

        // One log entry is written when dropping starts, and one when it ends.
        Assert.Single(log.All, line => line.Text.StartsWith("8033 ", StringComparison.Ordinal));
        var over = Assert.Single(log.All, line => line.Text.StartsWith("8034 ", StringComparison.Ordinal));
        Assert.Contains($"; {6_010 - counted} earlier records", over.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ship_WhenBothStoresAreDown_DropsNoLedgerRecords()
    {
        using var recorder = Start(options => options with { JournalBytesMax = 32 * 1024 });
        await recorder.ShipAsync();
        _ledger.Failure = new StoreFailure(1, Happens: false, Lasts: true);
        _store.Failure = new StoreFailure(1, Happens: false, Lasts: true);
        var made = recorder.Record(300);
        FlushJournal(recorder);
        _time.Advance(TimeSpan.FromMinutes(10));
        Assert.InRange(recorder.Pipeline.Journal.Bytes, 16 * 1024, 32 * 1024);
        await recorder.ShipAsync();

        _ledger.Heal();
        _store.Heal();
        await recorder.ShipAsync();

        // Dropping ledger records would free no space, because the object store still needs the same records.
        Assert.Equal(ComputeSums(made), _ledger.Sums());
    }

    [Fact]
    public async Task Ship_WhenABatchResponseWasLost_ResendsTheWholeBatchEvenIfSpaceIsLow()
    {
        using var recorder = Start(options => options with { JournalBytesMax = 32 * 1024 });
        await recorder.ShipAsync();
        recorder.Record(100);
        _time.Advance(TimeSpan.FromMinutes(10));
        await recorder.Pipeline.Loops[1].TryRunOnceAsync(Cancel);
        recorder.Record(50);
        _ledger.Failure = new StoreFailure(_ledger.Steps + 1, Happens: true, Lasts: false);
        await recorder.Pipeline.Loops[0].TryRunOnceAsync(Cancel);
        recorder.Record(150);
        FlushJournal(recorder);
        Assert.InRange(recorder.Pipeline.Journal.Bytes, 16 * 1024, 32 * 1024);

        // The object store has only 100 of the 150 records in the unacknowledged batch.
        await recorder.ShipAsync();

        Assert.Equal(300, _ledger.Sums().Sum(sum => sum.Answers));
    }

    [Fact]
    public async Task Ship_WithMoreRecordsThanFitInASegment_SplitsThemAndTrimsTheJournal()
    {
        using var recorder = Start(options => options with { SegmentRecordsMax = 100, BatchRecordsMax = 30 });
        for (var turn = 0; turn < 10; turn++)
        {
            recorder.Record(100);
            FlushJournal(recorder);
        }
        var before = recorder.Pipeline.Journal.Epoch.GetFileNumbers().Count;
        await recorder.ShipAsync();

        Assert.Equal(Enumerable.Repeat(100, 10), RawSegments.Manifests(_store).Select(one => (int)one.Records));
        Assert.Equal(34, _ledger.Batches.Count);
        Assert.True(before > 4);

        // Only the current file and the preallocated next file remain.
        Assert.InRange(recorder.Pipeline.Journal.Epoch.GetFileNumbers().Count, 1, 2);
        Assert.True(recorder.Pipeline.Journal.Bytes <= 16 * 1024);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_WhileBothStoresAreDown_RejectsWorkUntilTheEpochIsRegistered(bool isLedger)
    {
        _ledger.Failure = new StoreFailure(1, Happens: false, Lasts: true);
        _store.Failure = new StoreFailure(1, Happens: false, Lasts: true);
        using var recorder = Start();
        Assert.Contains("Waiting to register", recorder.Pipeline.Journal.RejectionReason, StringComparison.Ordinal);
        await recorder.ShipAsync();
        Assert.Contains("Waiting to register", recorder.Pipeline.Journal.RejectionReason, StringComparison.Ordinal);

        if (isLedger) _ledger.Heal();
        else _store.Heal();
        await recorder.ShipAsync();

        Assert.Null(recorder.Pipeline.Journal.RejectionReason);
    }

    [Fact]
    public async Task Ship_WhenOneStoreIsDown_RetainsRecordsAndShipsToTheOther()
    {
        using var recorder = Start();
        _store.Failure = new StoreFailure(1, Happens: false, Lasts: true);
        var made = recorder.Record(200);
        FlushJournal(recorder);
        await recorder.ShipAsync();

        Assert.Equal(ComputeSums(made), _ledger.Sums());
        Assert.Contains("raw", Assert.Single(recorder.Pipeline.Errors), StringComparison.Ordinal);
        Assert.True(recorder.Pipeline.Journal.Bytes > 200 * 60);
        Assert.Null(recorder.Pipeline.Journal.RejectionReason);
        _time.Advance(TimeSpan.FromHours(1));
        Assert.True(recorder.Pipeline.Loops[1].GetUnshippedAge() >= TimeSpan.FromHours(1));

        _store.Heal();
        await recorder.ShipAsync();
        Assert.Equal(200, RawSegments.Manifests(_store).Sum(manifest => manifest.Records));
        Assert.Empty(recorder.Pipeline.Errors);
        Assert.Equal(TimeSpan.Zero, recorder.Pipeline.Loops[1].GetUnshippedAge());
    }

    [Fact]
    public async Task Checkpoint_WhileIdle_Advances()
    {
        using var recorder = Start();
        await recorder.ShipAsync();
        _time.Advance(TimeSpan.FromMinutes(10));
        await recorder.ShipAsync();

        Assert.Equal(_time.GetUtcNow(), Assert.Single(_ledger.Epochs).Reaches);
        Assert.Equal(_time.GetUtcNow(), Assert.Single(RawSegments.Epochs(_store)).Reaches);
    }

    [Fact]
    public async Task Checkpoint_WhileRecordsArePending_DoesNotPassThem()
    {
        using var recorder = Start(options => options with { BatchRecordsMax = 10 });
        recorder.Record(10);
        _time.Advance(TimeSpan.FromMinutes(1));
        var waiting = recorder.Record(5)[0].At;
        _time.Advance(TimeSpan.FromMinutes(9));

        // The ledger fails after three writes: the startup checkpoint, one batch and that batch's checkpoint.
        _ledger.Failure = new StoreFailure(4, Happens: false, Lasts: true);
        await recorder.ShipAsync();

        var told = Assert.Single(_ledger.Epochs);
        Assert.Equal(10, told.Delivered);
        Assert.True(told.Reaches <= waiting, $"The checkpoint {told.Reaches} is past the pending record at {waiting}.");
    }

    [Fact]
    public async Task Stop_WhenEverythingIsShipped_EndsTheEpochAndDeletesTheJournal()
    {
        using (var recorder = Start())
        {
            recorder.Record(10);
            await recorder.Pipeline.StopAsync(Cancel);
        }

        Assert.Equal((true, 10L), (_ledger.Epochs.Single().HasEnded, _ledger.Epochs.Single().Delivered));
        Assert.Equal(_ledger.Epochs.Single(), RawSegments.Epochs(_store).Single() with { ClockOffset = null });
        Assert.Contains(_store.Keys, key => key.EndsWith(".end.json", StringComparison.Ordinal));
        Assert.Empty(Directory.EnumerateDirectories(Path.Combine(_folder.Path, Recorder.Name)));
    }

    [Fact]
    public async Task Start_AfterACrash_ShipsAndEndsThePreviousEpoch()
    {
        var made = new List<UsageRecord>();
        using (var lost = Start()) made.AddRange(lost.Record(20));
        _time.Advance(TimeSpan.FromSeconds(2));
        using var recorder = Start();
        made.AddRange(recorder.Record(7));
        await recorder.ShipAsync();

        Assert.Equal(ComputeSums(made), _ledger.Sums());
        Assert.Equal([(true, 20), (false, 7)], RawSegments.Epochs(_store).Select(Summarize));
        Assert.Equal([(true, 20), (false, 7)], _ledger.Epochs.Select(Summarize));
    }

    [Fact]
    public async Task Checkpoint_WhenTheClockIsBehindTheStore_RecordsTheOffset()
    {
        var store = new MemoryObjectStore(new FakeTimeProvider(_time.GetUtcNow().AddHours(1)));
        using var recorder = new Recorder(_folder.Path, _ledger, store, _time);
        await recorder.ShipAsync();
        recorder.Record(3);
        _time.Advance(TimeSpan.FromMinutes(10));
        await recorder.ShipAsync();

        Assert.Equal(TimeSpan.FromHours(1), RawSegments.Manifests(store).Single().ClockOffset);
        Assert.Equal(TimeSpan.FromMinutes(50), RawSegments.Epochs(store).Single().ClockOffset);
    }

    [Fact]
    public async Task Ship_WhenBatchesAreRepeatedAndShuffled_ProducesTheSameTotals()
    {
        using var recorder = Start(options => options with { BatchRecordsMax = 10 });
        recorder.Record(300);
        await recorder.ShipAsync();
        var again = new MemoryUsageLedger();
        var batches = Enumerable.Repeat(_ledger.Batches, 3).SelectMany(all => all).ToArray();
        new Random(7).Shuffle(batches);

        foreach (var batch in batches) await again.PutAsync(batch, Cancel);

        Assert.NotEmpty(again.Sums());
        Assert.Equal(_ledger.Sums(), again.Sums());
    }

    public void Dispose() => _folder.Dispose();

    internal static List<UsageSum> ComputeSums(IEnumerable<UsageRecord> records) =>
    [
        .. records.Select(MemoryUsageLedger.ToSum).GroupBy(sum => (sum.Tenant, sum.Minute, sum.Lane, sum.Class))
            .Select(group => group.Aggregate(MemoryUsageLedger.Add)).OrderBy(sum => sum.Minute)
            .ThenBy(sum => sum.Tenant, StringComparer.Ordinal).ThenBy(sum => sum.Lane).ThenBy(sum => sum.Class),
    ];

    private static IReadOnlyList<string> Columns =>
    [
        UsageColumns.Id, UsageColumns.Tenant, UsageColumns.At, UsageColumns.Lane, UsageColumns.Class,
        UsageColumns.Source, UsageColumns.Result, UsageColumns.BytesIn, UsageColumns.BytesOut, UsageColumns.Pixels,
        UsageColumns.Results, UsageColumns.Status, UsageColumns.Duration, UsageColumns.IsBillable,
        UsageColumns.Recorder, UsageColumns.Epoch, UsageColumns.Sequence, UsageColumns.Shift,
    ];

    private static (bool HasEnded, int Delivered) Summarize(UsageEpoch word) => (word.HasEnded, (int)word.Delivered);

    private static void FlushJournal(Recorder recorder) =>
        Millrace.Metering.Journal.JournalThread.RunOnce(recorder.Pipeline.Journal);

    private Recorder Start(Func<MeteringOptions, MeteringOptions>? set = null) =>
        new(_folder.Path, _ledger, _store, _time, set);
}
