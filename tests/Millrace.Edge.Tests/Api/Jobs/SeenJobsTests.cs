using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Api.Jobs;

namespace Millrace.Edge.Tests.Api.Jobs;

public sealed class SeenJobsTests
{
    private const int Keys = 60;
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(60);

    [Fact]
    public void Leap_AfterAnyNotes_PassesOverNothingThatIsDue()
    {
        var note = Gen.Select(Gen.Int[0, Keys - 1], Gen.Int[1, 20], Gen.Int[1, 800], Gen.Int[-5, 5]);
        note.Array[0, 30].Sample(notes =>
        {
            var seen = new SeenJobs();
            var quiet = new int?[Keys];
            foreach (var (from, length, objects, hours) in notes)
            {
                var end = Math.Min(Keys, from + length);
                seen.Note(new SeenRange(Key(from), Key(end), objects, Now.AddHours(hours)));
                Array.Fill(quiet, hours, from, end - from);
            }

            Assert.All(Enumerable.Range(0, Keys), from =>
            {
                var leap = seen.Leap(Key(from), Now);
                var passed = Enumerable.Range(from, Keys - from).TakeWhile(key => Key(key).CompareTo(leap) < 0);
                Assert.All(passed, key => Assert.True(quiet[key] > 0));
            });
        });
    }

    [Fact]
    public void Leap_OverRangesThatTouch_GoesBehindAllThatAreQuiet()
    {
        var seen = new SeenJobs();
        seen.Note(new SeenRange(Key(20), Key(30), SeenJobs.RangeObjects, Now.AddHours(1)));
        seen.Note(new SeenRange(Key(10), Key(20), SeenJobs.RangeObjects, Now.AddHours(2)));
        seen.Note(new SeenRange(Key(40), Key(50), 1, Now.AddHours(2)));

        Assert.Equal(Key(5), seen.Leap(Key(5), Now));
        Assert.Equal(Key(30), seen.Leap(Key(10), Now));
        Assert.Equal(Key(20), seen.Leap(Key(10), Now.AddHours(1)));
        Assert.Equal(Key(40), seen.QuietFrom(Key(45), Now));
        Assert.Null(seen.QuietFrom(Key(35), Now));
    }

    [Fact]
    public void Note_SmallRangesThatTouch_JoinsThemAndWakesWithTheFirst()
    {
        var seen = new SeenJobs();
        for (var i = 30; i > 0; i--) seen.Note(new SeenRange(Key(i), Key(i + 1), 5, Now.AddHours(i)));

        Assert.Equal(1, seen.Count);
        Assert.Equal(Key(31), seen.Leap(Key(1), Now));
        Assert.Equal(Key(1), seen.Leap(Key(1), Now.AddHours(1)));
    }

    [Fact]
    public void Note_PastTheMost_ForgetsAllAndGoesOn()
    {
        var seen = new SeenJobs(rangesMax: 10);
        for (var i = 0; i < Keys; i++)
            seen.Note(new SeenRange(Key(i), Key(i + 1), SeenJobs.RangeObjects, Now.AddHours(1)));

        Assert.InRange(seen.Count, 1, 10);
        Assert.Equal(Key(Keys), seen.Leap(Key(Keys - 1), Now));
    }

    private static ObjectKey Key(int number) => ObjectKey.Of($"{JobKeys.Jobs}t/{number:000}");
}
