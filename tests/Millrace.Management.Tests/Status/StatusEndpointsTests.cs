using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Status;
using Millrace.Identity.Feed;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Status;

/// <summary>Tests the overview and quarantine endpoints with reports from an edge's HTTP client.</summary>
public sealed class StatusEndpointsTests
{
    [Fact]
    public async Task Reports_OverHttp_AreValidatedAndCarryReleasesByOperators()
    {
        await using var server = await ManagementServer.StartAsync();
        var options = new HttpFeedOptions { Addresses = [server.Address.ToString()], SecretFile = server.SecretFile };
        using var feed = new HttpIdentityFeed(Options.Create(options), TimeProvider.System);
        var viewer = await server.CreateTokenAsync(OperatorRole.Viewer);
        var report = SampleReports.WithQuarantinedImage(TimeProvider.System.GetUtcNow());
        EdgeReport[] invalid =
        [
            report with { IntervalSeconds = 0 }, report with { Traffic = report.Traffic with { Latencies = [1] } },
            report with { Traffic = report.Traffic with { Minutes = [new(long.MaxValue, 0, 0)] } },
            report with { Quarantined = [report.Quarantined[0] with { Fingerprint = "../x" }] },
        ];

        foreach (var each in invalid) await Assert.ThrowsAsync<IdentityFeedException>(() => ReportAsync(each));
        Assert.Equal("unknown", await ReadFirstAsync("overview", "state"));
        Assert.Empty(await ReportAsync(report));
        Assert.Equal("healthy", await ReadFirstAsync("overview", "state"));

        var release = $"/admin/v1/quarantine/{await ReadFirstAsync("quarantine", "id")}:release";
        Assert.Equal("role-missing", (await server.SendJsonAsync(HttpMethod.Post, release, viewer)).Problem);
        var token = await server.CreateTokenAsync(OperatorRole.Operator);
        Assert.Equal(202, (await server.SendJsonAsync(HttpMethod.Post, release, token)).Status);
        Assert.Equal(SampleReports.Fingerprint, Assert.Single(await ReportAsync(report)).Fingerprint);

        async Task<IReadOnlyList<QuarantineRelease>> ReportAsync(EdgeReport sent) =>
            await feed.ReportAsync(new("edge-1", IdentityRole.Edge), sent, TestContext.Current.CancellationToken);

        async Task<string> ReadFirstAsync(string list, string field) =>
            (await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/" + list, viewer)).Json!["items"]![0]![field]!
                .ToString();
    }
}
