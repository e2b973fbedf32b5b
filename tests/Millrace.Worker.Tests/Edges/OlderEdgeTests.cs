using System.Text;
using Millrace.Imaging.Conversions;

namespace Millrace.Worker.Tests.Edges;

/// <summary>Tests the HTTP edge link over real sockets, against a fake edge that each test configures.</summary>
public sealed class OlderEdgeTests
{
    [Theory]
    [InlineData(400, "MRK3")]
    [InlineData(404, "MRK2")]
    public async Task Deliver_UsesTheMagicNumberOfTheEdgesRelease(int strikesStatus, string magic)
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        edge.StrikesStatus = strikesStatus;
        var outcome = ConversionOutcome.From(ConversionFailure.Damaged, "The image is truncated.");

        await worker.Link.DeliverAsync(LinkedWorker.Ticket(edge.Address), outcome, Cancel);

        Assert.Equal(magic, Encoding.ASCII.GetString(Assert.Single(edge.Results).Body, 0, 4));
    }
}
