using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Usage;
using Millrace.Metering.Journal;
using Millrace.Metering.Shipping;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Shipping;

/// <summary>Tests a process whose cache hits belong to many tenants.</summary>
public sealed class HitDeferralTests : IDisposable
{
    private const int Many = HitDeferral.TenantsMin;

    private readonly TemporaryDirectory _folder = new();
    private readonly FakeTimeProvider _time = new(Recorder.Noon);
    private readonly MemoryUsageLedger _ledger = new();
    private readonly List<UsageRecord> _made = [];

    [Fact]
    public async Task Hits_OfManyTenants_GetOneRowPerMinute_WhileConversionsDoNotWait()
    {
        using var recorder = Start();
        for (var interval = 1; interval <= 13; interval++)
        {
            await RunIntervalAsync(recorder, Many);

            Assert.Equal(interval, Rows.Where(row => row.Class != UsageClass.Hit).Sum(row => row.Answers));
            AssertCheckpointIsTrue();
        }

        Assert.Equal(2 * Many, Rows.Count(row => row.Class == UsageClass.Hit));
        Assert.Equal(Recorder.Noon.AddMinutes(2), Assert.Single(_ledger.Epochs).Reaches);
    }

    [Fact]
    public async Task Hits_OfFewTenants_DoNotWait_AlsoAfterABusyPeriod()
    {
        using var recorder = Start();
        await RunIntervalAsync(recorder, Many - 1, hitsEach: 2);
        Assert.Equal(ShippingTests.ComputeSums(_made), _ledger.Sums());

        await RunIntervalAsync(recorder, Many);
        for (var interval = 0; interval < 11; interval++) await RunIntervalAsync(recorder, 3);

        Assert.Equal(ShippingTests.ComputeSums(_made), _ledger.Sums());
    }

    [Fact]
    public async Task Hits_WhenTheTrafficEnds_AreShippedAfterTheirMinute()
    {
        using var recorder = Start();
        await RunIntervalAsync(recorder, Many);

        _time.Advance(TimeSpan.FromMinutes(1));
        await recorder.ShipAsync();
        await recorder.ShipAsync();

        Assert.Equal(ShippingTests.ComputeSums(_made), _ledger.Sums());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Totals_AfterACrashAtAnyStep_AreExact(bool happens)
    {
        var step = 0;
        do
        {
            _ledger.Heal();
            _ledger.Failure = new(++step, happens, Lasts: true);
            _time.Advance(TimeSpan.FromSeconds(100 - _time.GetUtcNow().Second));
            using var crashing = Start();
            for (var interval = 0; interval < 3; interval++) await RunIntervalAsync(crashing, Many);
            var hasFailed = _ledger.Steps >= step;
            crashing.Dispose();
            _ledger.Heal();
            using var restarted = Start();
            await restarted.ShipAsync();
            await restarted.Pipeline.StopAsync(Cancel);

            Assert.Equal(ShippingTests.ComputeSums(_made), _ledger.Sums());
            if (!hasFailed) break;
        }
        while (step < 100);
        Assert.InRange(step, 10, 99);
    }

    public void Dispose() => _folder.Dispose();

    private IEnumerable<UsageSum> Rows => _ledger.Batches.SelectMany(batch => batch.Sums);

    private Recorder Start() =>
        new(_folder.Path, _ledger, null, _time, options => options with { FileBytes = 1 << 20 });

    private async Task RunIntervalAsync(Recorder recorder, int tenants, int hitsEach = 1)
    {
        var hits = Enumerable.Range(0, tenants * hitsEach).Select(number => Create(number % tenants, UsageClass.Hit));
        foreach (var record in hits.Append(Create(0, UsageClass.Standard)))
        {
            Assert.True(recorder.Pipeline.Journal.Record(record));
            _made.Add(record);
        }
        _time.Advance(new MeteringOptions().BatchInterval);
        JournalThread.RunOnce(recorder.Pipeline.Journal);
        await recorder.ShipAsync();
    }

    private UsageRecord Create(int tenant, UsageClass kind) =>
        Recorder.CreateRecord($"tenant-{tenant}", _time.GetUtcNow()) with { Class = kind };

    private void AssertCheckpointIsTrue()
    {
        var reaches = Assert.Single(_ledger.Epochs).Reaches;
        Assert.InRange(
            Rows.Sum(row => row.Answers), _made.Count(record => record.At < reaches), _made.Count);
    }
}
