using CsCheck;
using Millrace.Core.Availability;

namespace Millrace.Core.Tests.Availability;

/// <summary>Compares the windows with a simple list of all responses, for random response histories.</summary>
public sealed class ResponseWindowsTests
{
    private static readonly DateTimeOffset StartTime = new(2026, 11, 30, 14, 47, 12, 345, TimeSpan.Zero);

    private static readonly Gen<(TimeSpan After, ResponseKind Kind)[]> Histories = Gen.Select(
        Gen.Frequency(
            (6, Gen.Int[0, 90_000]), (3, Gen.Int[0, 4_000_000]), (1, Gen.Int[0, 900_000_000]),
            (1, Gen.Const(int.MaxValue))),
        Gen.Enum<ResponseKind>(),
        (after, kind) => (TimeSpan.FromMilliseconds(after), kind)).Array[0, 200];

    [Fact]
    public void Read_WithAnyHistory_MatchesReferenceCounts() => Histories.Sample(history =>
    {
        var (windows, all, now) =
            (new ResponseWindows(StartTime), new List<(DateTimeOffset At, ResponseKind Kind)>(), StartTime);
        foreach (var (after, kind) in history)
        {
            now += after;
            windows.Add(now, kind);
            all.Add((now, kind));
            foreach (var (_, length) in ResponseWindows.All) AssertWindow(windows, all, length, now);
        }
    });

    [Fact]
    public void Read_AfterRestarts_KeepsHourlyCounts() => Gen.Select(Histories, Gen.Int[1, 20])
        .Sample((history, life) =>
        {
            var (whole, lives, now) = (new ResponseWindows(StartTime), new ResponseWindows(StartTime), StartTime);
            foreach (var (index, (after, kind)) in history.Index())
            {
                now += after;
                if (index % life == 0) lives = Restart(lives, now);
                whole.Add(now, kind);
                lives.Add(now, kind);
            }
            Assert.Equal(whole.Read(TimeSpan.FromDays(30), now), lives.Read(TimeSpan.FromDays(30), now));
        });

    [Fact]
    public void Read_BeforeWindowIsFull_ReturnsStartTime()
    {
        var windows = new ResponseWindows(StartTime);

        var (since, counts) = windows.Read(TimeSpan.FromHours(1), StartTime.AddMinutes(10));

        Assert.Equal((StartTime, default), (since, counts));
        Assert.Null(counts.Availability);
        Assert.Null(counts.GetRemainingBudget(0.999));
    }

    [Fact]
    public void Restore_WhenHistoryStartsInFuture_IsRejected()
    {
        var windows = new ResponseWindows(StartTime);

        var believed = windows.Restore(new(StartTime.AddHours(1), [(StartTime.AddHours(1), new(1, 1, 1, 1))]));

        Assert.False(believed);
        Assert.Equal((StartTime, default), windows.Read(TimeSpan.FromDays(30), StartTime.AddHours(2)));
    }

    [Fact]
    public void Restore_WithFutureHours_DropsThem()
    {
        var windows = new ResponseWindows(StartTime);

        windows.Restore(new(
            StartTime.AddHours(-5),
            [(StartTime.AddHours(-4), new(3, 0, 0, 0)), (StartTime.AddHours(4), new(5, 0, 0, 0))]));

        Assert.Equal(3, windows.Read(TimeSpan.FromDays(30), StartTime.AddHours(5)).Counts.Good);
    }

    [Fact]
    public void GetRemainingBudget_AsFailuresIncrease_ReachesZeroThenGoesNegative()
    {
        Assert.Equal(1, new ResponseCounts(1000, 0, 7, 7).GetRemainingBudget(0.999));
        Assert.Equal(0, new ResponseCounts(999, 1, 7, 7).GetRemainingBudget(0.999)!.Value, 9);
        Assert.Equal(-1, new ResponseCounts(998, 2, 7, 7).GetRemainingBudget(0.999)!.Value, 9);
    }

    // A window covers the current partial minute or hour, plus the window's length in whole minutes or hours.
    private static void AssertWindow(
        ResponseWindows windows, List<(DateTimeOffset At, ResponseKind Kind)> all, TimeSpan window, DateTimeOffset now)
    {
        var step = window <= TimeSpan.FromHours(1) ? TimeSpan.FromMinutes(1) : TimeSpan.FromHours(1);
        var begin = new DateTimeOffset(now.Ticks - (now.Ticks % step.Ticks), TimeSpan.Zero) - window;
        var expected = all.Where(answer => answer.At >= begin)
            .Aggregate(default(ResponseCounts), (sum, answer) => sum.With(answer.Kind));

        var (since, counts) = windows.Read(window, now);

        Assert.Equal(expected, counts);
        Assert.Equal(begin > StartTime ? begin : StartTime, since);
    }

    private static ResponseWindows Restart(ResponseWindows windows, DateTimeOffset now)
    {
        var history = ResponseHistorySerializer.Read(ResponseHistorySerializer.Write(windows.GetHistory(now)));
        var next = new ResponseWindows(now);
        Assert.True(next.Restore(history!));
        return next;
    }
}
