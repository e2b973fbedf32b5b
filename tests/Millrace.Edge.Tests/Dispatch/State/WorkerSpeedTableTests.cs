using CsCheck;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Dispatch.State;

public sealed class WorkerSpeedTableTests
{
    private static readonly TimeSpan Now = TimeSpan.FromMinutes(1);

    [Fact]
    public void GetRatio_WhenWorkerIsThreeTimesSlower_IsThree()
    {
        var table = Fleet(3);
        RecordSamples(table, 0, ImageFormat.Jpeg, 30);
        RecordSamples(table, 1, ImageFormat.Jpeg, 10);
        RecordSamples(table, 2, ImageFormat.Jpeg, 10);

        Assert.Equal(3, table.GetRatio(Worker(0), Now)!.Value, 3);
        Assert.Equal(1, table.GetRatio(Worker(1), Now)!.Value, 3);
        Assert.True(table.IsSkipped(Worker(0), Now));
    }

    [Fact]
    public void GetRatio_AcrossFormats_IsGeometricMean()
    {
        var table = Fleet(3);
        foreach (var format in new[] { ImageFormat.Jpeg, ImageFormat.Avif })
        {
            RecordSamples(table, 1, format, 10);
            RecordSamples(table, 2, format, 10);
        }
        RecordSamples(table, 0, ImageFormat.Jpeg, 40);
        RecordSamples(table, 0, ImageFormat.Avif, 10);

        Assert.Equal(2, table.GetRatio(Worker(0), Now)!.Value, 3);
    }

    [Fact]
    public void GetRatio_WithOneWorker_IsNull()
    {
        var table = Fleet(1);
        RecordSamples(table, 0, ImageFormat.Jpeg, 30);

        Assert.Null(table.GetRatio(Worker(0), Now));
        Assert.True(table.TryAdmit(Worker(0), Now));
    }

    [Fact]
    public void IsSkipped_WithTwoWorkers_IsFalse()
    {
        var table = Fleet(2);
        RecordSamples(table, 0, ImageFormat.Jpeg, 90);
        RecordSamples(table, 1, ImageFormat.Jpeg, 10);

        Assert.Equal(9, table.GetRatio(Worker(0), Now)!.Value, 3);
        Assert.False(table.IsSkipped(Worker(0), Now));
        Assert.Equal(WorkerSpeedTable.SlowAbove, table.GetReportedRatio(Worker(0), Now));
    }

    [Fact]
    public void GetReportedRatio_ForSkippedWorker_IsNotCapped()
    {
        var table = Fleet(3);
        foreach (var worker in new[] { 0, 1, 2 }) RecordSamples(table, worker, ImageFormat.Jpeg, worker == 0 ? 90 : 10);

        Assert.Equal(9, table.GetReportedRatio(Worker(0), Now)!.Value, 3);
    }

    [Fact]
    public void GetRatio_WithFewOutliers_BarelyChanges()
    {
        var table = Fleet(2);
        for (var i = 0; i < 50; i++)
        {
            table.RecordConversion(
                Worker(0), ImageFormat.Jpeg, TimeSpan.FromMilliseconds(i % 10 == 0 ? 100 : 10), 1_000_000);
            table.RecordConversion(Worker(1), ImageFormat.Jpeg, TimeSpan.FromMilliseconds(10), 1_000_000);
        }

        Assert.InRange(table.GetRatio(Worker(0), Now)!.Value, 1, 1.5);
    }

    [Fact]
    public void TryAdmit_ForSkippedWorker_SucceedsPeriodically()
    {
        var table = Fleet(3);
        for (var i = 0; i < 3; i++) table.RecordFailure(Worker(0), Now);

        Assert.True(table.TryAdmit(Worker(0), Now));
        Assert.False(table.TryAdmit(Worker(0), Now + TimeSpan.FromSeconds(1)));
        Assert.True(table.TryAdmit(Worker(0), Now + WorkerSpeedTable.RecheckEvery));
        Assert.True(table.TryAdmit(Worker(1), Now));
    }

    [Fact]
    public void IsSkipped_AfterFailuresDecay_IsFalse()
    {
        var table = Fleet(3);
        for (var i = 0; i < 3; i++) table.RecordFailure(Worker(0), Now);

        Assert.True(table.IsSkipped(Worker(0), Now));
        Assert.False(table.IsSkipped(Worker(0), Now + WorkerSpeedTable.FailureHalfLife));
    }

    [Fact]
    public void Join_AfterLeaving_RetainsFailures()
    {
        var table = Fleet(3);
        for (var i = 0; i < 3; i++) table.RecordFailure(Worker(0), Now);
        table.Leave(Worker(0));
        table.Join(Worker(0));

        Assert.True(table.IsSkipped(Worker(0), Now + TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void IsSkipped_InAnyHistory_AffectsAtMostOneThirdOfWorkers() =>
        Gen.Select(Gen.Int[0, 3], Gen.Int[0, 8], Gen.Int[1, 1000]).Array[0, 200].Sample(events =>
        {
            var table = new WorkerSpeedTable();
            var living = new HashSet<Guid>();
            var now = TimeSpan.Zero;
            foreach (var (kind, number, amount) in events)
            {
                var worker = Worker(number);
                now += TimeSpan.FromMilliseconds(amount);
                if (kind == 0 && living.Add(worker)) table.Join(worker);
                if (kind == 1 && amount > 900 && living.Remove(worker)) table.Leave(worker);
                if (kind == 2) table.RecordFailure(worker, now);
                if (kind == 3) RecordSamples(table, number, ImageFormat.Webp, amount);
                Assert.True(living.Count(member => table.IsSkipped(member, now)) <= living.Count / 3);
            }
        });

    private static WorkerSpeedTable Fleet(int workers)
    {
        var table = new WorkerSpeedTable();
        for (var i = 0; i < workers; i++) table.Join(Worker(i));
        return table;
    }

    private static void RecordSamples(WorkerSpeedTable table, int worker, ImageFormat format, double msPerMegapixel)
    {
        for (var i = 0; i < 50; i++)
            table.RecordConversion(Worker(worker), format, TimeSpan.FromMilliseconds(msPerMegapixel * 2), 2_000_000);
    }

    private static Guid Worker(int number) => new(number + 1, 0, 0, new byte[8]);
}
