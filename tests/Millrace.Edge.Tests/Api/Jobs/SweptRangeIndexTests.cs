using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Api.Jobs;

namespace Millrace.Edge.Tests.Api.Jobs;

public sealed class SweptRangeIndexTests
{
    private const int Keys = 60;
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(60);

    [Fact]
    public void SkipNotDue_AfterAnyRecords_NeverSkipsDueKeys()
    {
        var note = Gen.Select(Gen.Int[0, Keys - 1], Gen.Int[1, 20], Gen.Int[1, 800], Gen.Int[-5, 5]);
        note.Array[0, 30].Sample(notes =>
        {
            var seen = new SweptRangeIndex();
            var quiet = new int?[Keys];
            foreach (var (from, length, objects, hours) in notes)
            {
                var end = Math.Min(Keys, from + length);
                seen.Record(new SweptRange(Key(from), Key(end), objects, Now.AddHours(hours)));
                Array.Fill(quiet, hours, from, end - from);
            }

            Assert.All(Enumerable.Range(0, Keys), from =>
            {
                var leap = seen.SkipNotDue(Key(from), Now);
                var passed = Enumerable.Range(from, Keys - from).TakeWhile(key => Key(key).CompareTo(leap) < 0);
                Assert.All(passed, key => Assert.True(quiet[key] > 0));
            });
        });
    }

    [Fact]
    public void SkipNotDue_WithAdjacentRanges_SkipsAllThatAreNotDue()
    {
        var seen = new SweptRangeIndex();
        seen.Record(new SweptRange(Key(20), Key(30), SweptRangeIndex.RangeObjects, Now.AddHours(1)));
        seen.Record(new SweptRange(Key(10), Key(20), SweptRangeIndex.RangeObjects, Now.AddHours(2)));
        seen.Record(new SweptRange(Key(40), Key(50), 1, Now.AddHours(2)));

        Assert.Equal(Key(5), seen.SkipNotDue(Key(5), Now));
        Assert.Equal(Key(30), seen.SkipNotDue(Key(10), Now));
        Assert.Equal(Key(20), seen.SkipNotDue(Key(10), Now.AddHours(1)));
        Assert.Equal(Key(40), seen.FindNotDueRangeStart(Key(45), Now));
        Assert.Null(seen.FindNotDueRangeStart(Key(35), Now));
    }

    [Fact]
    public void Record_SmallAdjacentRanges_MergesThemWithEarliestDueTime()
    {
        var seen = new SweptRangeIndex();
        for (var i = 30; i > 0; i--) seen.Record(new SweptRange(Key(i), Key(i + 1), 5, Now.AddHours(i)));

        Assert.Equal(1, seen.Count);
        Assert.Equal(Key(31), seen.SkipNotDue(Key(1), Now));
        Assert.Equal(Key(1), seen.SkipNotDue(Key(1), Now.AddHours(1)));
    }

    [Fact]
    public void Record_BeyondRangeLimit_ClearsIndexAndContinues()
    {
        var seen = new SweptRangeIndex(rangesMax: 10);
        for (var i = 0; i < Keys; i++)
            seen.Record(new SweptRange(Key(i), Key(i + 1), SweptRangeIndex.RangeObjects, Now.AddHours(1)));

        Assert.InRange(seen.Count, 1, 10);
        Assert.Equal(Key(Keys), seen.SkipNotDue(Key(Keys - 1), Now));
    }

    private static ObjectKey Key(int number) => ObjectKey.Parse($"{JobKeys.Jobs}t/{number:000}");
}
