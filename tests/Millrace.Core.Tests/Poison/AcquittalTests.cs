using CsCheck;
using Millrace.Core.Poison;
using static Millrace.Core.Tests.Poison.PoisonGen;

namespace Millrace.Core.Tests.Poison;

/// <summary>Tests which strikes are lifted when a request later succeeds in a quarantine kernel.</summary>
public sealed class AcquittalTests
{
    private static readonly PoisonRules Rules = new();
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Day = TimeSpan.FromHours(24);

    [Fact]
    public void Acquittal_AfterWorkerLoss_ClearsImage()
    {
        var state = Fold([Loss(1, image: 1, request: 1, Minute)]);
        Assert.Equal(PoisonVerdict.Suspect, GetVerdict(state, 1, Minute * 2));

        state = Succeed(state, image: 1, request: 1, Minute * 2);

        Assert.Equal(PoisonVerdict.Clear, GetVerdict(state, 1, Minute * 3));
        Assert.Empty(state.List(Start + Minute * 3));
        Assert.Empty(state.GetHistory(Image(1), Start + Minute * 3).GetLiftable(Request(1, 1)!.Value));
    }

    [Fact]
    public void Acquittal_ForDifferentRequest_KeepsStrike()
    {
        var state = Fold([Loss(1, image: 1, request: 1, Minute)]);

        state = Succeed(state, image: 1, request: 2, Minute * 2);

        Assert.Equal(PoisonVerdict.Suspect, GetVerdict(state, 1, Minute * 3));
    }

    [Fact]
    public void GetLiftableStrikes_ForKernelCrashOrWatermarkedRequest_ReturnsNone()
    {
        var state = Fold([Strike(1, 1, 1, Minute), Loss(2, image: 2, request: 0, Minute)]);

        Assert.Empty(state.GetHistory(Image(1), Start + Minute).GetLiftable(Request(1, 1)!.Value));
        Assert.Empty(state.GetHistory(Image(2), Start + Minute).GetLiftable(Request(2, 1)!.Value));
    }

    [Fact]
    public void Acquittal_WithWorkerLossAndKernelCrash_KeepsCrashStrike()
    {
        var state = Fold([Loss(1, 1, 1, Minute), Strike(2, 1, 9, Minute * 2), Acquit(200, 1, 1, 1, Minute * 3)]);

        var entry = Assert.Single(state.List(Start + Minute * 4));
        Assert.Equal((1, CrashCause.Signal), (entry.Strikes, entry.Cause));
    }

    [Fact]
    public void Acquittal_KeepsStrikesRecordedAfterAttemptStarted()
    {
        var state = Fold([Loss(1, 1, 1, Minute)]);
        var known = state.GetHistory(Image(1), Start + Minute * 2).GetLiftable(Request(1, 1)!.Value);

        // The second strike comes from a clock that is behind, so it has the earlier timestamp.
        state = state.Apply(Loss(2, 1, 1, TimeSpan.Zero));
        foreach (var loss in known)
        {
            state = state.Apply(
                PoisonEvent.Acquitted.Create(loss, "worker", Start + Minute * 3));
        }

        Assert.Equal(1, state.CountStrikes(Image(1), Start + Minute * 4));
        Assert.Equal(
            Id(2),
            Assert.Single(state.GetHistory(Image(1), Start + Minute * 4).GetLiftable(Request(1, 1)!.Value)).Id);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(2, 4)]
    [InlineData(5, 7)]
    public void PoisonImage_ThatCrashesEverySecondWorker_IsEventuallyHeld(int acquittalsMax, int losses)
    {
        var state = new PoisonState(Rules with { AcquittalsMax = acquittalsMax });
        var lost = 0;

        for (var turn = 0; turn < 50 && GetVerdict(state, 1, Second * turn) != PoisonVerdict.Held; turn++)
        {
            state = turn % 2 == 0
                ? state.Apply(Loss(lost++, image: 1, request: 1, Second * turn))
                : Succeed(state, image: 1, request: 1, Second * turn);
        }

        Assert.Equal(losses, lost);
    }

    [Fact]
    public void Acquittals_AfterLossesExpire_AreAvailableAgain()
    {
        var log = new List<PoisonEvent>();
        for (var loss = 0; loss < Rules.AcquittalsMax; loss++)
            log.AddRange([Loss(loss, 1, 1, Minute * loss), Acquit(200 + loss, loss, 1, 1, Minute * loss)]);
        var spent = Fold([.. log, Loss(30, 1, 1, Minute * 10)]);
        var anew = Fold([.. log, Loss(30, 1, 1, Day + Minute * 10)]);

        Assert.Empty(spent.GetHistory(Image(1), Start + Minute * 10).GetLiftable(Request(1, 1)!.Value));
        Assert.Single(anew.GetHistory(Image(1), Start + Day + Minute * 10).GetLiftable(Request(1, 1)!.Value));
    }

    [Fact]
    public void Acquittal_FromTwoWorkers_IsOneEvent()
    {
        var loss = ((PoisonEvent.Struck)Loss(1, 1, 1, Minute)).Strike;

        var one = PoisonEvent.Acquitted.Create(loss, "worker 1", Start + Minute * 2);
        var other = PoisonEvent.Acquitted.Create(loss, "worker 2", Start + Minute * 3);

        Assert.Equal(one.Id, other.Id);
        var told = Fold([one]);
        Assert.Same(told, told.Apply(other));
    }

    [Fact]
    public void Acquittal_WhenClockIsBehind_IsNotDatedBeforeStrike()
    {
        var loss = ((PoisonEvent.Struck)Loss(1, 1, 1, Minute)).Strike;

        Assert.Equal(loss.At, PoisonEvent.Acquitted.Create(loss, "worker", Start).At);
    }

    // Strikes against images do not depend on the order of the log, although a tenant's crash budget does.
    [Fact]
    public void StrikesAndAcquittals_ShuffledAndDuplicated_ProduceSameState() =>
        Gen.Select(Unreleased.Array[0, 60], Gen.Int[0, 1_000_000], Times).Sample((log, seed, now) =>
        {
            var told = log.DistinctBy(happened => happened.EventId).ToArray();
            PoisonEvent[] shuffled = [.. told, .. told];
            new Random(seed).Shuffle(shuffled);

            Assert.Equal(Fold(told).List(now), Fold(shuffled).List(now));
        });

    [Fact]
    public void Acquittals_BeforeOrAfterRelease_ProduceSameState() =>
        Gen.Select(Logs, Times).Sample((log, now) =>
        {
            var told = log.DistinctBy(happened => happened.EventId).ToArray();
            var first = told.OrderBy(happened => happened is not PoisonEvent.Acquitted);
            var last = told.OrderBy(happened => happened is PoisonEvent.Acquitted);

            Assert.Equal(Fold(told).List(now), Fold(first).List(now));
            Assert.Equal(Fold(told).List(now), Fold(last).List(now));
        });

    [Fact]
    public void Acquittals_NeverLiftKernelCrashesOrExceedLimit() =>
        Gen.Select(Events.Array[0, PoisonRules.StrikesCountedMax], Gen.Int[0, 4], Times).Sample((log, image, now) =>
        {
            var told = log.DistinctBy(happened => happened.EventId).ToArray();
            var (with, without) = (Fold(told), Fold(told.Where(happened => happened is not PoisonEvent.Acquitted)));
            var (left, all) = (with.CountStrikes(Image(image), now), without.CountStrikes(Image(image), now));
            var losses = all - Fold(told.Where(happened => happened is not PoisonEvent.Acquitted
                and not PoisonEvent.Struck { Strike.IsCrash: false })).CountStrikes(Image(image), now);

            Assert.InRange(all - left, 0, Math.Min(losses, Rules.AcquittalsMax));
        });

    private static PoisonState Succeed(PoisonState state, int image, int request, TimeSpan after) =>
        state.GetHistory(Image(image), Start + after).GetLiftable(Request(image, request)!.Value)
            .Aggregate(
                state, (known, loss) => known.Apply(PoisonEvent.Acquitted.Create(loss, "worker", Start + after)));

    private static PoisonState Fold(IEnumerable<PoisonEvent> log) =>
        log.Aggregate(new PoisonState(Rules), (state, happened) => state.Apply(happened));

    private static PoisonVerdict GetVerdict(PoisonState state, int image, TimeSpan after) =>
        state.GetVerdict(Image(image), Image(image), Tenant(99), Thumbnails, Start + after);
}
