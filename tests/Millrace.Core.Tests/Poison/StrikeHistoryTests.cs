using Millrace.Core.Poison;
using static Millrace.Core.Tests.Poison.PoisonGen;

namespace Millrace.Core.Tests.Poison;

/// <summary>Tests which strikes isolate, hold or quarantine an image. Events pass through the serializer.</summary>
public sealed class StrikeHistoryTests
{
    private static readonly Fingerprint Thumbnail = Request(1, 1)!.Value;

    private PoisonState _state = new(new PoisonRules());
    private DateTimeOffset _now = Start;
    private int _ids;

    public static TheoryData<CrashCause> Interruptions => [CrashCause.Worker, CrashCause.Stall, CrashCause.Killed];

    private StrikeHistory History => _state.GetHistory(Image(1), _now);

    [Theory]
    [InlineData(CrashCause.Killed, PoisonVerdict.Clear, PoisonVerdict.Held)]
    [InlineData(CrashCause.Worker, PoisonVerdict.Clear, PoisonVerdict.Held)]
    [InlineData(CrashCause.Signal, PoisonVerdict.Suspect, PoisonVerdict.Quarantined)]
    public void OtherTransform_IsIsolatedOnlyAfterCrash(CrashCause cause, PoisonVerdict first, PoisonVerdict second)
    {
        var other = Request(1, 2)!.Value;

        Fail(cause);
        Assert.Equal((PoisonVerdict.Suspect, first), (GetVerdict(Thumbnail), GetVerdict(other)));
        Fail(cause);
        Assert.Equal(second, GetVerdict(other));

        PoisonVerdict GetVerdict(Fingerprint request) => _state.GetVerdict(Image(1), request, Tenant(1), null, _now);
    }

    [Theory]
    [MemberData(nameof(Interruptions))]
    public void Interruption_OfManyConversions_CountsOnce(CrashCause cause)
    {
        Fail(cause, conversions: 8, isFlagged: true);
        Assert.Equal(PoisonVerdict.Suspect, History.Verdict);

        Succeed();

        Assert.Equal(PoisonVerdict.Clear, History.Verdict);
    }

    [Theory]
    [MemberData(nameof(Interruptions))]
    public void Interruption_RepeatedInIsolation_GivesGrowingHolds(CrashCause cause)
    {
        Fail(cause);
        foreach (var seconds in (int[])[10, 40, 160, 640])
        {
            Fail(cause, conversions: 40);
            Assert.Equal((PoisonVerdict.Held, seconds), (History.Verdict, History.RemainingHold.TotalSeconds));
            _now = Assert.Single(_state.List(_now)).HeldUntil!.Value;
            Assert.Equal(PoisonVerdict.Suspect, History.Verdict);
        }
    }

    [Theory]
    [InlineData(CrashCause.Signal)]
    [InlineData(CrashCause.Deadline)]
    [InlineData(CrashCause.Memory)]
    [InlineData(CrashCause.Protocol)]
    public void Crash_QuarantinesOnlyInIsolation(CrashCause cause)
    {
        Fail(cause, conversions: 4);
        Assert.Equal(PoisonVerdict.Unconfirmed, History.Verdict);
        _now += PoisonRules.ConfirmationTime;
        Assert.Equal(PoisonVerdict.Suspect, History.Verdict);

        Fail(cause);

        Assert.Equal(PoisonVerdict.Quarantined, History.Verdict);
    }

    [Fact]
    public void ConcurrentStalls_WaitOnlyUntilOneRetrySucceeds()
    {
        Fail(CrashCause.Stall, conversions: 4);
        Assert.Equal(PoisonVerdict.Unconfirmed, History.Verdict);

        Apply(PoisonEvent.Acquitted.Create(History.Active[0], "w", _now));

        Assert.Equal(PoisonVerdict.Suspect, History.Verdict);
    }

    [Fact]
    public void ReconnectionsAndKilledKernels_DoNotUseUpAcquittals()
    {
        for (var turn = 0; turn < 30; turn++, _now += TimeSpan.FromMinutes(1))
        {
            Fail(CrashCause.Worker);
            Apply(PoisonEvent.Acquitted.CreateWithdrawal(Assert.Single(History.Active), "edge", _now));
            Fail(CrashCause.Killed);
            Succeed();
        }
        Fail(CrashCause.Worker);
        Succeed();

        Assert.Equal(PoisonVerdict.Clear, History.Verdict);
    }

    // Seed 0 sends the image as soon as each hold ends. The other seeds also pause, which lets strikes expire.
    [Theory]
    [InlineData(false, 9)]
    [InlineData(true, 11)]
    public void WorkerKiller_SentForAWeek_StaysWithinDailyBound(bool isIntermittent, int bound)
    {
        var worst = Enumerable.Range(0, 50).Max(seed =>
        {
            var (random, losses) = (new Random(seed), new List<DateTimeOffset>());
            for ((_state, _now) = (new(new PoisonRules()), Start); _now < Start.AddDays(7) && losses.Count < 200;)
            {
                Fail(CrashCause.Worker);
                losses.Add(_now);
                while (History.Verdict == PoisonVerdict.Held)
                    _now += TimeSpan.FromMinutes(Math.Min(10, History.RemainingHold.TotalMinutes + 0.01));
                if (isIntermittent) Succeed();
                if (seed > 0 && random.Next(6) == 0) _now += TimeSpan.FromMinutes(random.Next(1440));
            }
            return losses.Max(from => losses.Count(at => at >= from && at < from.AddDays(1)));
        });

        Assert.Equal(bound, worst);
    }

    private void Fail(CrashCause cause, int conversions = 1, bool isFlagged = false)
    {
        var attempt = new StrikeAttempt(History.NextRound, isFlagged || History.Verdict != PoisonVerdict.Clear);
        for (var number = 0; number < conversions; number++)
        {
            Apply(new PoisonEvent.Struck(
                new(Id(++_ids), Image(1), Tenant(1), cause, "w", _now, Thumbnail, WorkKind.None, attempt)));
        }
    }

    private void Succeed()
    {
        foreach (var strike in History.GetLiftable(Thumbnail)) Apply(PoisonEvent.Acquitted.Create(strike, "w", _now));
    }

    private void Apply(PoisonEvent happened) =>
        _state = _state.Apply(PoisonEventSerializer.Read(PoisonEventSerializer.Write(happened)).Value!);
}
