using Millrace.Core.Poison;
using Millrace.Worker.Poison;

namespace Millrace.Worker.Tests.Poison;

public sealed class PoisonStepTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);
    private static readonly PoisonSuspect Suspect = new(new("image"), new("request"), "tenant", IsFlagged: false);

    [Theory]
    [InlineData(PoisonVerdict.Clear, "", nameof(PoisonAction.RunRegular))]
    [InlineData(PoisonVerdict.Clear, "retry", nameof(PoisonAction.RunIsolated))]
    [InlineData(PoisonVerdict.Suspect, "", nameof(PoisonAction.RunIsolated))]
    [InlineData(PoisonVerdict.Unconfirmed, "retry", nameof(PoisonAction.Wait))]
    [InlineData(PoisonVerdict.Unconfirmed, "stopping", nameof(PoisonAction.Reject))]
    [InlineData(PoisonVerdict.Unconfirmed, "confirming", nameof(PoisonAction.RunIsolated))]
    [InlineData(PoisonVerdict.Held, "confirming", nameof(PoisonAction.Reject))]
    [InlineData(PoisonVerdict.Quarantined, "confirming", nameof(PoisonAction.Reject))]
    public void Decide_FollowsVerdict(PoisonVerdict verdict, string state, string expected)
    {
        var step = PoisonStep.Decide(Status(verdict), state == "confirming", state == "retry", state == "stopping");

        Assert.Equal(expected, step.Action.ToString());
        Assert.Equal(step.Action == PoisonAction.RunIsolated ? PoisonVerdict.Suspect : verdict, step.Status.Verdict);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Decide_WhenStrikeWasHandedOver_ConfirmsUnlessStopping(bool isStopping, bool isConfirming)
    {
        var strike = new Strike(
            Suspect.GetHandoverId(Suspect.Image, 1), Suspect.Image, "tenant", CrashCause.Signal, "worker", Now,
            null, WorkKind.None, new(1, IsIsolated: false));

        var step = PoisonStep.Decide(Status(PoisonVerdict.Unconfirmed, strike), false, false, isStopping);

        Assert.Equal((isConfirming, isConfirming), (step.IsConfirming, step.Action == PoisonAction.RunIsolated));
    }

    private static PoisonStatus Status(PoisonVerdict verdict, params Strike[] strikes)
    {
        var empty = new PoisonState(new PoisonRules()).GetHistory(Suspect.Image, Now);
        return new(Suspect, verdict, empty.With(strikes), empty);
    }
}
