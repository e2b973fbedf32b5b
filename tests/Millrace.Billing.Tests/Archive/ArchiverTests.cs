using Microsoft.Extensions.Options;
using Millrace.Billing.Archive;
using Millrace.Core.Objects;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Archive;

public sealed class ArchiverTests : IDisposable
{
    private static readonly DateTimeOffset First = BillingFixture.At("2026-11-29T10:00:00Z");
    private readonly BillingFixture _office = new();
    private MemoryObjectStore _cold = new();

    public ArchiverTests() => _office.Time.SetUtcNow(BillingFixture.At("2026-12-01T00:20:00Z"));

    public void Dispose() => _office.Dispose();

    [Fact]
    public async Task Archive_WhenDaysAreOldAndBilled_RemovesThemAndRestoresIdenticalData()
    {
        await SeedBilledMonthAsync();
        var before = GetRawObjects();
        var invoices = _office.GetStoredInvoices();

        var run = await ArchiveAsync();
        Assert.Equal(2, run.Lines.Count(line => line.Contains("retain until", StringComparison.Ordinal)));
        Assert.Empty(run.Failures);
        Assert.Empty(GetRawObjects());
        Assert.Empty((await CreateService().VerifyAsync(null, Cancel)).Failures);
        var restored = await CreateService().RestoreAsync("2026-11-29", "2026-11-30", Cancel);
        await _office.BillAsync("2026-11");

        Assert.Empty(restored.Failures);
        Assert.Equal(before, GetRawObjects());
        Assert.Equal(invoices, _office.GetStoredInvoices());
    }

    [Fact]
    public async Task Bill_FromRestoredUsageOnly_ProducesTheSameInvoices()
    {
        await SeedBilledMonthAsync();
        var invoices = _office.GetStoredInvoices();
        await ArchiveAsync();
        await CreateService().RestoreAsync("2026-11-29", "2026-11-30", Cancel);

        // Delete all billing state, but keep the raw usage and the epoch checkpoints.
        foreach (var key in _office.Store.Keys.Where(key => key.StartsWith("billing/", StringComparison.Ordinal)))
            await _office.Store.DeleteAsync(ObjectKey.Parse(key), Cancel);
        await _office.SealAsync();
        await _office.BillAsync("2026-11");

        Assert.Equal(invoices, _office.GetStoredInvoices());
    }

    [Fact]
    public async Task Archive_WhenMonthIsNotBilled_SkipsAndReportsTheDay()
    {
        Ship();
        await _office.SealAsync();
        _office.Time.Advance(TimeSpan.FromDays(100));

        var run = await ArchiveAsync(advance: false);

        Assert.Contains("2026-11-29 was not archived: 2026-11 has not been billed", run.Failures);
        Assert.NotEmpty(GetRawObjects());
    }

    [Fact]
    public async Task Verify_WhenAnyVolumeByteIsFlipped_ReportsTheVolume()
    {
        await SeedBilledMonthAsync();
        await ArchiveAsync();
        var key = ObjectKey.Parse(_cold.Keys.First(key => key.EndsWith(".tar", StringComparison.Ordinal)));
        var bytes = _cold.Bytes(key)!;

        for (var place = 0; place < bytes.Length; place += bytes.Length / 23)
        {
            var flipped = bytes.ToArray();
            flipped[place] ^= 4;
            _cold.Set(key, flipped);
            var fault = Assert.Single((await CreateService().VerifyAsync(null, Cancel)).Failures);
            Assert.Contains(key.ToString(), fault, StringComparison.Ordinal);
            Assert.Contains("altered", fault, StringComparison.Ordinal);
        }
        _cold.Set(key, bytes);
        Assert.Empty((await CreateService().VerifyAsync(null, Cancel)).Failures);
    }

    [Fact]
    public async Task Verify_WhenAnyManifestIsMissingOrAltered_ReportsIt()
    {
        await SeedBilledMonthAsync();
        await ArchiveAsync();
        foreach (var number in (long[])[1, 2])
        {
            var key = ArchiveSerializer.GetManifestKey(number);
            var bytes = _cold.Bytes(key)!;
            _cold.Set(key, [.. bytes.Select(b => b == (byte)'6' ? (byte)'7' : b)]);
            Assert.Contains((await CreateService().VerifyAsync(null, Cancel)).Failures, fault =>
                fault.Contains(key.ToString(), StringComparison.Ordinal));
            await _cold.DeleteAsync(key, Cancel);
            Assert.Contains((await CreateService().VerifyAsync(null, Cancel)).Failures, fault =>
                fault == $"The manifest '{key}' is missing.");
            _cold.Set(key, bytes);
        }
    }

    [Fact]
    public async Task Archive_WhenResumedAfterACrashAtEachStep_LosesNothing()
    {
        await SeedBilledMonthAsync();
        var (store, before) = (_office.Store, GetRawObjects());
        _office.Time.Advance(TimeSpan.FromDays(100));
        for (var step = 1; step <= 14; step++)
        {
            foreach (var inCold in (bool[])[false, true])
            {
                (_cold, _office.Store) = (new MemoryObjectStore(_office.Time), Copy(store));
                (inCold ? _cold : _office.Store).Failure = new StoreFailure(step, Happens: step % 2 == 0, Lasts: true);
                await ArchiveUntilFailureAsync();
                _cold.Heal();
                _office.Store.Heal();
                var run = await ArchiveAsync(advance: false);
                Assert.Empty(run.Failures);
                Assert.Empty(GetRawObjects());
                Assert.Empty((await CreateService().VerifyAsync(null, Cancel)).Failures);
                await CreateService().RestoreAsync("2026-11-29", "2026-11-30", Cancel);
                Assert.Equal(before, GetRawObjects());
            }
        }
    }

    [Fact]
    public async Task Archive_WhenRestoredDataExpires_RemovesItWithoutANewVolume()
    {
        await SeedBilledMonthAsync();
        await ArchiveAsync();
        await CreateService().RestoreAsync("2026-11-29", "2026-11-29", Cancel);
        var cold = _cold.Keys;

        await ArchiveAsync(advance: false);
        Assert.NotEmpty(GetRawObjects());
        _office.Time.Advance(TimeSpan.FromDays(8));
        await ArchiveAsync(advance: false);

        Assert.Empty(GetRawObjects());
        Assert.Equal(cold, _cold.Keys);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Archive_WhenRestoredDataHasNoIdenticalArchivedCopy_KeepsIt(bool isVolumeLost)
    {
        await SeedBilledMonthAsync();
        await ArchiveAsync();
        await CreateService().RestoreAsync("2026-11-29", "2026-11-29", Cancel);
        var segment = GetRawObjects().Keys.First(key => key.EndsWith(".parquet", StringComparison.Ordinal));
        if (!isVolumeLost) _office.Store.Set(ObjectKey.Parse(segment), [1, 2, 3]);
        foreach (var key in _cold.Keys.Where(key => isVolumeLost && key.EndsWith(".tar", StringComparison.Ordinal)))
            await _cold.DeleteAsync(ObjectKey.Parse(key), Cancel);
        var before = GetRawObjects();

        var run = await ArchiveAsync();

        Assert.Equal(before, GetRawObjects());
        Assert.Single(run.Failures);
    }

    private async Task ArchiveUntilFailureAsync()
    {
        try
        {
            await ArchiveAsync(advance: false);
        }
        catch (ObjectStoreException)
        {
            // The injected store failure simulates a crash.
        }
    }

    private async Task<BillingReport> ArchiveAsync(bool advance = true)
    {
        if (advance) _office.Time.Advance(TimeSpan.FromDays(100));
        return await CreateService().ArchiveAsync(Cancel);
    }

    private BillingService CreateService() => new(
        _office.Store, null, _office.GetPlanHistory(), new ColdStore(_cold), Options.Create(_office.Options),
        Options.Create(new ArchiveOptions()), _office.Time);

    private async Task SeedBilledMonthAsync()
    {
        Ship();
        await _office.SealAsync();
        Assert.Empty((await _office.BillAsync("2026-11")).Outcome.Refusals);
    }

    private void Ship()
    {
        _office.Store = new MemoryObjectStore(_office.Time);
        new TestRecorder("edge-1", First).Records("acme", First, TimeSpan.FromHours(26), 25)
            .ShipAndCheckpoint(_office.Store, BillingFixture.At("2026-12-01T00:00:00Z"), ended: true);
    }

    private SortedDictionary<string, string> GetRawObjects() => new(
        _office.Store.Keys.Where(key => key.StartsWith("usage/raw/", StringComparison.Ordinal))
            .ToDictionary(key => key, key => Convert.ToBase64String(_office.Store.Bytes(ObjectKey.Parse(key))!)),
        StringComparer.Ordinal);

    private MemoryObjectStore Copy(MemoryObjectStore from)
    {
        var copy = new MemoryObjectStore(_old);
        foreach (var key in from.Keys) copy.Set(ObjectKey.Parse(key), from.Bytes(ObjectKey.Parse(key))!);
        return copy;
    }

    // A clock in the past, so that copied objects appear as old as the originals.
    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider _old = new(First);
}
