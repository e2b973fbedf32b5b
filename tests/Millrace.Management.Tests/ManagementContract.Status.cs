using Millrace.Core.Identity;
using Millrace.Core.Status;

namespace Millrace.Management.Tests;

/// <summary>Contract tests for status reports, the overview and releases from quarantine.</summary>
public abstract partial class ManagementContract
{
    [Fact]
    public async Task Overview_CombinesTheEdgesOfEachRegion_AndReportsSilenceInsteadOfZeros()
    {
        var (app, replica) = (await OpenAsync(Time), await OpenAsync(Time));
        await CreateRegionAsync(app, "eu");
        await CreateRegionAsync(app, "us");
        var start = Time.GetUtcNow();
        await ReportAsync(app, "a", "eu", SampleReports.Create("a", start, good: 100));
        await ReportAsync(replica, "a", "eu", SampleReports.Create("a", start, good: 600, bad: 4));
        await ReportAsync(app, "b", "eu", SampleReports.Create("b", start, good: 390, bad: 6));

        var regions = await replica.Overviews.ReadAsync(Cancel);

        var (eu, us) = (regions[0], regions[1]);
        Assert.Equal(("degraded", "unknown"), (eu.State, us.State));
        Assert.Equal([0.99, 0.99, 0.99], eu.Availability.Select(window => window.Availability!.Value));
        Assert.Equal((4, 7, 10), (eu.Traffic!.RequestsPerSecond, eu.Queue![0].Depth, eu.Errors[0].Count));
        Assert.InRange(eu.Traffic.P99Seconds!.Value, 0.08, 0.12);
        Assert.Equal((2, 1, 1000), (eu.Edges.Count, eu.Workers!.Count, eu.Traffic.History[^1].Requests));
        Assert.True(us is { Traffic: null, Queue: null, Workers: null, Availability: [] });

        Time.Advance(TimeSpan.FromMinutes(7));
        eu = (await app.Overviews.ReadAsync(Cancel))[0];
        Assert.True(eu is { State: "silent", Traffic: null, Queue: null, Workers: null });
        Assert.Equal(start, eu.ReportedAt);

        // Edge a restarts, and edge b remains missing until it shuts down normally.
        await ReportAsync(app, "a2", "eu", SampleReports.Create("a", Time.GetUtcNow(), good: 50));
        eu = (await app.Overviews.ReadAsync(Cancel))[0];
        Assert.Equal([("a", true), ("b", false)], eu.Edges.Select(edge => (edge.Name, edge.Reporting)));
        Assert.Equal([50, 1040, 1040], eu.Availability.Select(window => window.Good));
        Assert.Equal("degraded", eu.State);
        var leaving = new IdentityReader("b", IdentityRole.Edge) { Region = "eu", IsLeaving = true };
        await app.Status.ReportAsync(leaving, SampleReports.Create("b", start, good: 390), Cancel);
        Assert.Equal("healthy", (await app.Overviews.ReadAsync(Cancel))[0].State);

        Time.Advance(TimeSpan.FromDays(31));
        await ReportAsync(app, "a2", "eu", SampleReports.Create("a", Time.GetUtcNow(), good: 5));
        Assert.Equal([5, 5, 5], (await app.Overviews.ReadAsync(Cancel))[0].Availability.Select(window => window.Good));
    }

    [Fact]
    public async Task Release_ReachesTheEdges_ButDoesNotCoverALaterCrash()
    {
        var app = await OpenAsync(Time);
        var report = SampleReports.WithQuarantinedImage(Time.GetUtcNow());
        Assert.Empty(await ReportAsync(app, "a", null, report));
        var image = Assert.Single(await app.Quarantine.ListAsync(Cancel));

        AssertSuccess(await app.Quarantine.ReleaseAsync("ann", image.Id, Cancel));
        AssertSuccess(await app.Quarantine.ReleaseAsync("bob", image.Id, Cancel));

        Assert.Equal(
            [new QuarantineRelease(SampleReports.Fingerprint, image.LastAt, "bob")],
            await ReportAsync(app, "b", null, report));
        Assert.True(Assert.Single(await app.Quarantine.ListAsync(Cancel)).Releasing);
        Assert.Contains(await ReadAuditLogAsync(app), entry => entry is { Action: "quarantine.release", Actor: "ann" });
        Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(await ReportAsync(app, "a", null, SampleReports.WithQuarantinedImage(Time.GetUtcNow())));
        Assert.False(Assert.Single(await app.Quarantine.ListAsync(Cancel)).Releasing);
        Time.Advance(TimeSpan.FromDays(1));
        AssertRejected(ManagementErrorCode.NotFound, await app.Quarantine.ReleaseAsync("ann", image.Id, Cancel));
        await AssertConsistentAsync(app);
    }

    private static async Task<IReadOnlyList<QuarantineRelease>> ReportAsync(
        TestApp app, string id, string? region, EdgeReport report) =>
        await app.Status.ReportAsync(new(id, IdentityRole.Edge) { Region = region }, report, Cancel);
}
