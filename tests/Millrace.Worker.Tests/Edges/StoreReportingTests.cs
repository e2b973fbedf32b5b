using Millrace.Core.Objects;

namespace Millrace.Worker.Tests.Edges;

public sealed class StoreReportingTests
{
    [Fact]
    public async Task Session_WhenWorkerHasNoObjectStore_ReportsNone()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker(store: StoreIdentity.CreateNone());

        using var fetched = await worker.Link.FetchAsync(
            LinkedWorker.Ticket(edge.Address), TestContext.Current.CancellationToken);

        Assert.Equal(StoreIdentity.None, Assert.Single(edge.Hellos).Store);
    }
}
