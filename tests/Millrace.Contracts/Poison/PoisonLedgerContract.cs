using Millrace.Core.Poison;
using Millrace.Testing;

namespace Millrace.Contracts.Poison;

/// <summary>
/// Contract tests for <see cref="IPoisonLedger"/> with the default <see cref="PoisonRules"/>. Each adapter has a
/// subclass that runs on the real engine.
/// </summary>
public abstract class PoisonLedgerContract : IAsyncLifetime
{
    private static readonly WorkKind Work = new("jpeg/webp");
    private int _strikes;

    /// <summary>Creates a ledger on a new, empty store.</summary>
    protected abstract ValueTask<IPoisonLedger> CreateAsync();

    /// <summary>Closes a ledger as a graceful shutdown does, and opens a new ledger on the same store.</summary>
    protected abstract ValueTask<IPoisonLedger> ReopenAsync(IPoisonLedger ledger);

    /// <inheritdoc/>
    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <summary>Closes every ledger that the test created and deletes the stores.</summary>
    public abstract ValueTask DisposeAsync();

    [Fact]
    public async Task Strike_OnceAndTwice_IsSuspectThenQuarantined()
    {
        var ledger = await CreateAsync();
        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(1)));

        Assert.Equal(PoisonVerdict.Suspect, await StrikeAsync(ledger, Image(1)));
        Assert.Equal(PoisonVerdict.Suspect, GetVerdict(ledger, Image(1)));
        Assert.Equal(PoisonVerdict.Quarantined, await StrikeAsync(ledger, Image(1)));

        Assert.Equal(PoisonVerdict.Quarantined, GetVerdict(ledger, Image(1)));
        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(2)));
    }

    [Fact]
    public async Task Changed_AfterStrike_IsRaisedWithTheNewVerdict()
    {
        var ledger = await CreateAsync();
        var changed = WaitForVerdictAsync(ledger, Image(1), PoisonVerdict.Suspect);

        await StrikeAsync(ledger, Image(1));

        Assert.True(await changed.Within());
    }

    [Fact]
    public async Task Strike_AgainstRequest_DoesNotAffectOtherTransforms()
    {
        var ledger = await CreateAsync();
        var request = Fingerprint.ForRequest(Hash(1), "build", "width=1");

        await StrikeAsync(ledger, request);
        await StrikeAsync(ledger, request);

        Assert.Equal(PoisonVerdict.Quarantined, ledger.GetVerdict(Image(1), request, "bystander", Work));
        Assert.Equal(
            PoisonVerdict.Clear,
            ledger.GetVerdict(Image(1), Fingerprint.ForRequest(Hash(1), "build", "width=2"), "bystander", Work));
    }

    [Fact]
    public async Task Strike_ReportedTwice_CountsOnce()
    {
        var ledger = await CreateAsync();
        var strike = NextStrike(Image(1), "culprit");

        await AddStrikeAsync(ledger, strike);
        var again = await AddStrikeAsync(ledger, strike);

        Assert.Equal(PoisonVerdict.Suspect, again);
        Assert.Equal(1, Assert.Single(ledger.List()).Strikes);
    }

    [Fact]
    public async Task Strike_WhenConcurrent_CountsEach()
    {
        var ledger = await CreateAsync();

        var verdicts = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => StrikeAsync(ledger, Image(1))));

        Assert.Equal(12, Assert.Single(ledger.List()).Strikes);
        Assert.InRange(verdicts.Count(verdict => verdict == PoisonVerdict.Suspect), 0, 1);
    }

    [Fact]
    public async Task Strike_OverTenantBudget_MakesThatWorkKindSuspect()
    {
        var ledger = await CreateAsync();
        for (var pill = 1; pill <= 5; pill++) await StrikeAsync(ledger, Image(pill), "culprit");
        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(99), "culprit"));

        await StrikeAsync(ledger, Image(6), "culprit");

        Assert.Equal(PoisonVerdict.Suspect, GetVerdict(ledger, Image(99), "culprit"));
        Assert.Equal(
            PoisonVerdict.Clear, ledger.GetVerdict(Image(99), Image(99), "culprit", new WorkKind("jpeg/avif")));
        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(99)));
    }

    [Fact]
    public async Task List_WithEntries_ReturnsNewestFirstWithLatestStrike()
    {
        var ledger = await CreateAsync();
        await StrikeAsync(ledger, Image(1));
        await StrikeAsync(ledger, Image(1), "last");
        await StrikeAsync(ledger, Image(2));

        var list = ledger.List();

        Assert.Equal([Image(2), Image(1)], list.Select(entry => entry.Fingerprint));
        Assert.Equal((2, true, "last"), (list[1].Strikes, list[1].IsQuarantined, list[1].Tenant));
        Assert.Equal((CrashCause.Signal, "witness"), (list[1].Cause, list[1].Witness));
        Assert.True(list[1].ExpiresAt > list[1].LastAt);
    }

    [Fact]
    public async Task Release_QuarantinedImage_RemovesEntryOnce()
    {
        var ledger = await CreateAsync();
        await StrikeAsync(ledger, Image(1));
        await StrikeAsync(ledger, Image(1));

        Assert.True(await ReleaseAsync(ledger, Image(1)));

        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(1)));
        Assert.Empty(ledger.List());
        Assert.False(await ReleaseAsync(ledger, Image(1)));
        Assert.Equal(PoisonVerdict.Suspect, await StrikeAsync(ledger, Image(1)));
    }

    [Fact]
    public async Task Reopen_AfterStrikesAndRelease_RestoresState()
    {
        var ledger = await CreateAsync();
        var told = NextStrike(Image(1), "tenant");
        await AddStrikeAsync(ledger, told);
        await StrikeAsync(ledger, Image(2));
        await StrikeAsync(ledger, Image(2));
        await StrikeAsync(ledger, Image(3));
        await ReleaseAsync(ledger, Image(3));
        var list = ledger.List();

        ledger = await ReopenAsync(ledger);
        await Wait.UntilAsync(() => ledger.LagReason is null, "the ledger has caught up");

        Assert.Equal(list, ledger.List());
        Assert.Equal(PoisonVerdict.Quarantined, GetVerdict(ledger, Image(2)));
        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(3)));
        Assert.Equal(PoisonVerdict.Suspect, await AddStrikeAsync(ledger, told));
    }

    [Fact]
    public async Task Acquittal_OfWorkerLoss_ClearsImageAndIsIdempotent()
    {
        var ledger = await CreateAsync();
        var loss = NextLoss(Image(1));
        await AddStrikeAsync(ledger, loss);
        Assert.Equal(
            [loss.Id], ledger.GetHistory(Image(1)).GetLiftable(loss.Request!.Value).Select(strike => strike.Id));

        Assert.Equal(PoisonVerdict.Clear, await AcquitAsync(ledger, loss));
        Assert.Equal(PoisonVerdict.Clear, await AcquitAsync(ledger, loss));

        Assert.Empty(ledger.List());
        Assert.Empty(ledger.GetHistory(Image(1)).GetLiftable(loss.Request!.Value));
        Assert.Equal(PoisonVerdict.Suspect, await StrikeAsync(ledger, Image(1)));
    }

    [Fact]
    public async Task Acquittal_ReportedBeforeStrike_LiftsStrike()
    {
        var ledger = await CreateAsync();
        var loss = NextLoss(Image(1));

        await AcquitAsync(ledger, loss);
        var verdict = await AddStrikeAsync(ledger, loss);

        Assert.Equal(PoisonVerdict.Clear, verdict);
    }

    [Fact]
    public async Task Reopen_AfterAcquittal_RestoresState()
    {
        var ledger = await CreateAsync();
        var loss = NextLoss(Image(1));
        await AddStrikeAsync(ledger, loss);
        await AcquitAsync(ledger, loss);
        await StrikeAsync(ledger, Image(2));

        ledger = await ReopenAsync(ledger);
        await Wait.UntilAsync(() => ledger.LagReason is null, "the ledger has caught up");

        Assert.Equal(PoisonVerdict.Clear, GetVerdict(ledger, Image(1)));
        Assert.Equal(PoisonVerdict.Clear, await AddStrikeAsync(ledger, loss));
        Assert.Equal(Image(2), Assert.Single(ledger.List()).Fingerprint);
    }

    [Fact]
    public async Task LagReason_WhenCaughtUp_IsNull()
    {
        var ledger = await CreateAsync();

        await StrikeAsync(ledger, Image(1));

        Assert.Null(ledger.LagReason);
    }

    /// <summary>Returns the fingerprint of a fictitious image.</summary>
    protected static Fingerprint Image(int number) => Fingerprint.ForImage(Hash(number), "build");

    /// <summary>Returns the ledger's verdict for an image, using an arbitrary transform.</summary>
    protected static PoisonVerdict GetVerdict(IPoisonLedger ledger, Fingerprint image, string tenant = "bystander") =>
        ledger.GetVerdict(image, Fingerprint.ForRequest(image.ContentHash, "build", "width=300"), tenant, Work);

    /// <summary>Completes when a handler of <see cref="IPoisonLedger.Changed"/> sees a verdict.</summary>
    protected static Task<bool> WaitForVerdictAsync(IPoisonLedger ledger, Fingerprint image, PoisonVerdict verdict)
    {
        var seen = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        ledger.Changed += () =>
        {
            if (GetVerdict(ledger, image) == verdict) seen.TrySetResult(true);
        };
        return seen.Task;
    }

    /// <summary>Records a new strike for a kernel crash.</summary>
    protected Task<PoisonVerdict> StrikeAsync(IPoisonLedger ledger, Fingerprint fingerprint, string? tenant = null)
    {
        var strike = NextStrike(fingerprint, "");
        return AddStrikeAsync(ledger, strike with { Tenant = tenant ?? $"tenant-{strike.Id}" });
    }

    /// <summary>Releases a fingerprint as an operator would.</summary>
    protected static Task<bool> ReleaseAsync(IPoisonLedger ledger, Fingerprint fingerprint) =>
        ledger.ReleaseAsync(fingerprint, "operator", TimeProvider.System.GetUtcNow(), CancellationToken.None).Within();

    /// <summary>Creates a strike for a worker that was lost while converting the image.</summary>
    protected Strike NextLoss(Fingerprint image) => NextStrike(image, "tenant") with
    {
        Cause = CrashCause.Worker,
        Request = Fingerprint.ForRequest(image.ContentHash, "build", "width=300"),
    };

    /// <summary>Reports that the lost conversion later succeeded in isolation.</summary>
    protected static Task<PoisonVerdict> AcquitAsync(IPoisonLedger ledger, Strike loss) => ledger.AddAsync(
        PoisonEvent.Acquitted.Create(loss, "witness", TimeProvider.System.GetUtcNow()),
        CancellationToken.None).Within();

    /// <summary>Records the given strike.</summary>
    protected static Task<PoisonVerdict> AddStrikeAsync(IPoisonLedger ledger, Strike strike) =>
        ledger.AddStrikeAsync(strike, CancellationToken.None).Within();

    // Strikes are one second apart, so that their order does not depend on the clock resolution.
    private Strike NextStrike(Fingerprint fingerprint, string tenant)
    {
        var number = Interlocked.Increment(ref _strikes);
        var at = TimeProvider.System.GetUtcNow().AddSeconds(number - 60);
        return new(
            new Guid(number, 0, 0, new byte[8]), fingerprint, tenant, CrashCause.Signal, "witness", at, null, Work,
            new(Round: number, IsIsolated: true));
    }

    private static string Hash(int number) => number.ToString("x64", null);
}
