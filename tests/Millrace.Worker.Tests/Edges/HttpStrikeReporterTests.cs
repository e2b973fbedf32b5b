using Millrace.Core.Poison;

namespace Millrace.Worker.Tests.Edges;

public sealed class HttpStrikeReporterTests
{
    private const int NotReported = 2033;

    private static readonly Strike Crash = new(
        new Guid(1, 0, 0, new byte[8]), Fingerprint.ForImage(new string('0', 64), "build"), "tenant",
        CrashCause.Signal, "worker", DateTimeOffset.UnixEpoch, null, WorkKind.None, new(Round: 1, IsIsolated: false));

    [Theory]
    [InlineData(204, 0)]
    [InlineData(500, 1)]
    [InlineData(null, 1)]
    public async Task Report_WhateverOneEdgeResponds_ReachesTheOther(int? status, int warnings)
    {
        await using var first = await FakeHttpEdge.StartAsync();
        await using var second = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        first.StrikesStatus = status;
        foreach (var edge in new[] { first, second })
            (await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), CancellationToken.None)).Dispose();

        await worker.Reporter.ReportAsync([Crash]);

        Assert.Equal(Crash, Assert.Single(second.Strikes));
        Assert.Equal(warnings, worker.Log.All.Count(line => line.Event == NotReported));
    }
}
