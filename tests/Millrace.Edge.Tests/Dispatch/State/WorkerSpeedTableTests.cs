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
        RecordSamples(table, ImageFormat.Jpeg, 30, 10, 10);

        AssertNear(3, table.GetRatio(Worker(0), Now));
        AssertNear(1, table.GetRatio(Worker(1), Now));
        Assert.True(table.IsThrottled(Worker(0), Now));
    }

    [Fact]
    public void GetRatio_AcrossFormats_IsGeometricMean()
    {
        var table = Fleet(3);
        RecordSamples(table, ImageFormat.Jpeg, 40, 10, 10);
        RecordSamples(table, ImageFormat.Avif, 10, 10, 10);

        AssertNear(2, table.GetRatio(Worker(0), Now));
    }

    [Fact]
    public void GetRatio_WithOneWorker_IsNull()
    {
        var table = Fleet(1);
        RecordSamples(table, ImageFormat.Jpeg, 30);

        Assert.Null(table.GetRatio(Worker(0), Now));
        Assert.False(table.IsThrottled(Worker(0), Now));
    }

    [Fact]
    public void IsThrottled_WithTwoWorkers_IsFalse()
    {
        var table = Fleet(2);
        RecordSamples(table, ImageFormat.Jpeg, 90, 10);

        AssertNear(9, table.GetRatio(Worker(0), Now));
        Assert.False(table.IsThrottled(Worker(0), Now));
        Assert.Equal(WorkerSpeedTable.SlowAbove, table.GetReportedRatio(Worker(0), Now));
    }

    [Fact]
    public void GetReportedRatio_ForThrottledWorker_IsNotCapped()
    {
        var table = Fleet(3);
        RecordSamples(table, ImageFormat.Jpeg, 90, 10, 10);

        AssertNear(9, table.GetReportedRatio(Worker(0), Now));
    }

    [Theory]
    [InlineData(200, 10, 1)]
    [InlineData(10, 200, 2)]
    public void IsThrottled_WhenAllWorkersChangeSpeedTogether_IsFalse(double before, double after, int quietWorkers)
    {
        var table = Fleet(3);
        RecordSamples(table, ImageFormat.Jpeg, before, before, before);

        for (var round = 0; round < 200; round++)
        {
            // A quiet worker receives a quarter as many conversions from this edge as the others.
            for (var worker = round % 4 == 0 ? 0 : quietWorkers; worker < 3; worker++)
                Record(table, worker, ImageFormat.Jpeg, after);
            var now = Now + TimeSpan.FromSeconds(round);
            Assert.DoesNotContain(Enumerable.Range(0, 3), worker => table.IsThrottled(Worker(worker), now));
        }
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(100, true)]
    public void IsThrottled_AfterFifteenSamples_FollowsCurrentSpeed(double msPerMegapixel, bool isThrottled)
    {
        var table = Fleet(3);
        RecordSamples(table, ImageFormat.Jpeg, 100, 10, 10);
        var now = Now;
        Assert.True(table.IsThrottled(Worker(0), now));

        for (var sample = 0; sample < 15; sample++)
        {
            for (var i = 0; i < 40; i++) Record(table, 1 + (i % 2), ImageFormat.Jpeg, 10);
            Record(table, 0, ImageFormat.Jpeg, msPerMegapixel);
            now += TimeSpan.FromSeconds(2);
        }

        Assert.Equal(isThrottled, table.IsThrottled(Worker(0), now));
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
    public void IsThrottled_InAnyHistory_AffectsAtMostOneThirdOfWorkers() =>
        Gen.Select(Gen.Int[0, 2], Gen.Int[0, 8], Gen.Int[1, 1000]).Array[0, 200].Sample(events =>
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
                if (kind == 2)
                {
                    RecordSamples(
                        table, ImageFormat.Webp, [.. Enumerable.Range(0, 9).Select(i => i < number ? amount : 1)]);
                }
                Assert.True(living.Count(member => table.IsThrottled(member, now)) <= living.Count / 3);
            }
        });

    private static WorkerSpeedTable Fleet(int workers)
    {
        var table = new WorkerSpeedTable();
        for (var i = 0; i < workers; i++) table.Join(Worker(i));
        return table;
    }

    // The workers convert during the same period, and their results arrive in a random order.
    private static void RecordSamples(WorkerSpeedTable table, ImageFormat format, params double[] msPerMegapixel)
    {
        var random = new Random(1);
        var workers = Enumerable.Range(0, msPerMegapixel.Length).ToArray();
        for (var i = 0; i < 50; i++)
        {
            random.Shuffle(workers);
            foreach (var worker in workers) Record(table, worker, format, msPerMegapixel[worker]);
        }
    }

    private static void Record(WorkerSpeedTable table, int worker, ImageFormat format, double msPerMegapixel) =>
        table.RecordConversion(Worker(worker), format, TimeSpan.FromMilliseconds(msPerMegapixel * 2), 2_000_000);

    // A ratio is an estimate, because the fleet's recent speed depends on the order of the results.
    private static void AssertNear(double expected, double? ratio) =>
        Assert.InRange(ratio!.Value, expected * 0.9, expected * 1.1);

    private static Guid Worker(int number) => new(number + 1, 0, 0, new byte[8]);
}
