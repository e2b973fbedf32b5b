using Millrace.Edge.Jobs.Cleanup;

namespace Millrace.Edge.Tests.Jobs;

public sealed class SweptRangeIndexTests
{
    private const long Hour = 3_600_000;

    [Fact]
    public void FindDue_AfterRandomRecords_NeverSkipsADueTime()
    {
        var random = new Random(1);
        var index = new SweptRangeIndex(Hour);
        var ages = Enumerable.Repeat(Hour, 500).ToArray();
        for (var step = 0; step < 1_000; step++)
        {
            var (oldest, length, age) = (random.Next(490), random.Next(1, 5), random.Next(1, 100) * Hour);
            index.Record(new CreationRange(oldest, oldest + length - 1), age);
            Array.Fill(ages, age, oldest, length);
            var now = (random.Next(1, 100) * Hour) + random.Next(500);

            var found = new HashSet<int>();
            for (var due = index.FindDue(499, now); due is { } range; due = index.FindDue(range.Oldest - 1, now))
                found.UnionWith(Enumerable.Range((int)range.Oldest, (int)(range.Newest - range.Oldest + 1)));

            Assert.Empty(Enumerable.Range(0, 500).Where(created => created + ages[created] <= now).Except(found));
            Assert.InRange(index.Count, 1, SweptRangeIndex.RangesMax);
        }
    }

    [Fact]
    public void Record_WithTheSameRetention_KeepsOneRangeOfWhichOnlyTheOldestPartIsDue()
    {
        var index = new SweptRangeIndex(Hour);

        for (var second = 0L; second < 10_000; second++)
            index.Record(new CreationRange(second * 1_000, (second * 1_000) + 999), (24 * Hour) + (second % 50));

        Assert.Equal(2, index.Count);
        Assert.Null(index.FindDue(9_999_999, (24 * Hour) - 1));
        Assert.Equal(new CreationRange(0, 5_000), index.FindDue(9_999_999, (24 * Hour) + 5_000));
    }
}
