using Millrace.Harness.Hosts;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>
/// One tenant uses two regions with the shipped settings. The far region is cut off from management, returns, and is
/// then destroyed. The tenant's invoice must equal the clients' own count. Another tenant's erasures must cover both
/// regions.
/// </summary>
internal sealed class RegionsCheck(Scene scene, ImageOrigin origin)
{
    // The default of Management:Store:ReaderLifetime. By then, management counts none of the far region's edges.
    private static readonly TimeSpan CutDuration = TimeSpan.FromSeconds(60);

    // The default of Identity:Wait. The first edge to reconnect learns of the other edge with its next poll.
    private static readonly TimeSpan LongPoll = TimeSpan.FromSeconds(5);

    private readonly ServingPart _serving = new(scene);
    private readonly ChangesPart _changes = new(scene, origin);
    private readonly ErasurePart _erasures = new(scene);
    private readonly InvoicePart _invoices = new(scene);
    private readonly long _start = TimeProvider.System.GetTimestamp();

    private Installation Installation => scene.Installation;

    private DataPlane Near => Installation.Near;

    private DataPlane Far => Installation.Far;

    public static async Task<Verdict> RunAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine($"starting management and two regions; logs in {options.Folder}");
        await using var installation = await Installation.StartAsync(options, cancellationToken);
        var photos = new Photos(options.Root);
        await using var origin = await ImageOrigin.StartAsync(photos);
        var tenants = await Tenants.CreateAsync(installation, origin.Image, cancellationToken);
        using var client = new RegionalClient(installation, photos.Smallest, cancellationToken);
        var scene = new Scene(installation, tenants, client, new Verdict("regions"), cancellationToken);
        await new RegionsCheck(scene, origin).RunPhasesAsync();
        scene.Verdict.Expect(
            client is { Responses: > 0, Mislabeled: 0 },
            $"{client.Responses - client.Mislabeled} of {client.Responses} responses named their region");
        return scene.Verdict;
    }

    private async Task RunPhasesAsync()
    {
        await RunPhaseAsync(
            "both regions are connected", ExpectRoundTripAsync, _serving.ExpectFeedAccessAsync, _changes.PrepareAsync,
            ConvertInBothAsync, _serving.ExpectResidencyAsync, () => _serving.ExpectJobRedirectAsync(Near, Far),
            ExpectFullLimitsInBothAsync, _changes.RevokeAsync,
            _changes.PurgeAsOperatorAsync, () => _changes.ExpectAppliedAsync(Near, Far), _changes.PrepareAsync);
        await RunPhaseAsync(
            $"a tenant erases photos, also after leaving {Far.Name}", _erasures.EraseInBothAsync,
            _erasures.EraseInExcludedRegionAsync, _erasures.PrepareCutAsync);
        var cut = scene.DelayAsync(CutDuration);
        await RunPhaseAsync(
            $"{Far.Name} is cut off from management, and one of its edges restarts", Installation.CutOffFarRegionAsync,
            _changes.RevokeAsync, _changes.PurgeAsTenantAsync, () => _changes.ExpectAppliedAsync(Near),
            () => Far.RestartEdgeAsync(scene.Cancellation), ConvertInBothAsync, _serving.ExpectResidencyAsync,
            () => _serving.ExpectJobRedirectAsync(Far, Near), ExpectFullLimitsInBothAsync,
            _erasures.ExpectWaitingAsync, _invoices.EndHourInNearRegionAsync, () => cut,
            () => _changes.ExpectNotAppliedAsync(Far));
        await RunPhaseAsync(
            $"{Far.Name} returns", Installation.ReconnectFarRegionAsync, () => _changes.ExpectAppliedAsync(Far),
            () => Task.WhenAll(ConvertInBothAsync(), scene.DelayAsync(LongPoll)), ExpectFullLimitsInBothAsync,
            _erasures.ExpectResumedAsync);
        await RunPhaseAsync("the first hour is sealed", _invoices.EndHourInFarRegionAsync, ConvertInBothAsync);
        await RunPhaseAsync(
            $"{Far.Name} is lost for good",
            () => Task.WhenAll(_serving.ExpectConversionsAsync(Near), Far.DestroyAsync()),
            () => _serving.ExpectFullLimitsAsync(Near), () => _serving.ExpectConversionsAsync(Near));
        await RunPhaseAsync("the month is billed", _invoices.ExpectWaitingAsync, _invoices.BillAsync);
    }

    // A step that throws counts as a failed expectation, and the remaining steps still run.
    private async Task RunPhaseAsync(string title, params Func<Task>[] steps)
    {
        Console.Out.WriteLine($"{TimeProvider.System.GetElapsedTime(_start).TotalSeconds:0} s: {title}");
        foreach (var (number, step) in steps.Index())
        {
            try
            {
                await step();
            }
            catch (Exception exception) when (!scene.Cancellation.IsCancellationRequested)
            {
                scene.Verdict.Expect(false, $"step {number + 1} did not finish: {exception.Message}");
            }
        }
    }

    private Task ConvertInBothAsync() => _serving.ExpectConversionsAsync(Near, Far);

    private Task ExpectFullLimitsInBothAsync() => _serving.ExpectFullLimitsAsync(Near, Far);

    private async Task ExpectRoundTripAsync()
    {
        var measured = await WideAreaLink.MeasureRoundTripAsync(Near.Host, Far.Edges[0]);
        scene.Verdict.Expect(
            Math.Abs((measured / Installation.RoundTrip) - 1) < 0.1,
            $"the round trip between the regions takes {measured.TotalMilliseconds:0.0} ms "
            + $"({Installation.Link.Mechanism})");
    }
}
