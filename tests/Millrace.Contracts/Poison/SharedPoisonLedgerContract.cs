using Millrace.Core.Poison;
using Millrace.Testing;

namespace Millrace.Contracts.Poison;

/// <summary>Additional contract tests for a ledger that several processes share.</summary>
public abstract class SharedPoisonLedgerContract : PoisonLedgerContract
{
    /// <summary>Opens a second ledger on the same store, as another process would.</summary>
    protected abstract ValueTask<IPoisonLedger> JoinAsync(IPoisonLedger ledger);

    [Fact]
    public async Task Strike_OnOneMember_IsVisibleToAll()
    {
        var one = await CreateAsync();
        var other = await JoinAsync(one);
        var replicated = WaitForVerdictAsync(other, Image(1), PoisonVerdict.Suspect);

        await StrikeAsync(one, Image(1));
        await replicated.Within();

        Assert.Equal(PoisonVerdict.Quarantined, await StrikeAsync(other, Image(1)));
        await Wait.UntilAsync(() => GetVerdict(one, Image(1)) == PoisonVerdict.Quarantined, "the strike is replicated");
        Assert.NotEmpty(one.List());
        Assert.Equal(one.List(), other.List());
    }

    [Fact]
    public async Task Join_AfterStrikes_LoadsExistingStrikes()
    {
        var one = await CreateAsync();
        await StrikeAsync(one, Image(1));

        var other = await JoinAsync(one);
        await Wait.UntilAsync(() => other.LagReason is null, "the ledger has caught up");

        Assert.Equal(PoisonVerdict.Suspect, GetVerdict(other, Image(1)));
    }

    [Fact]
    public async Task Release_OnOneMember_IsVisibleToAll()
    {
        var one = await CreateAsync();
        var other = await JoinAsync(one);
        await StrikeAsync(one, Image(1));
        await Wait.UntilAsync(() => GetVerdict(other, Image(1)) == PoisonVerdict.Suspect, "the strike is replicated");

        Assert.True(await ReleaseAsync(other, Image(1)));

        await Wait.UntilAsync(() => GetVerdict(one, Image(1)) == PoisonVerdict.Clear, "the release is replicated");
    }

    [Fact]
    public async Task Acquittal_OnOneMember_IsVisibleToAll()
    {
        var one = await CreateAsync();
        var other = await JoinAsync(one);
        var loss = NextLoss(Image(1));
        await AddStrikeAsync(one, loss);
        await Wait.UntilAsync(() => GetVerdict(other, Image(1)) == PoisonVerdict.Suspect, "the strike is replicated");

        await AcquitAsync(other, Assert.Single(other.GetHistory(Image(1)).GetLiftable(loss.Request!.Value)));

        await Wait.UntilAsync(() => GetVerdict(one, Image(1)) == PoisonVerdict.Clear, "the acquittal is replicated");
    }
}
