using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;

namespace Millrace.Core.Tests.Jobs;

public sealed class JobTicketsTests
{
    [Fact]
    public void CreateBulk_WithAnyRecord_RoundTrips() => Gen.Select(JobGen.Records, JobGen.Time).Sample(
        (record, now) =>
        {
            var ticket = JobTickets.CreateBulk(record, 2, now);

            Assert.Equal(ticket, TicketSerializer.Read(TicketSerializer.Write(ticket)).Value);
            Assert.Equal((Lane.Bulk, Ticket.ObjectStoreSource), (ticket.Lane, ticket.Source));
            Assert.Equal(record.Transforms[0].Transform, ticket.Transform);
        });

    [Fact]
    public void CreateWebhook_WithAnyRecord_RoundTrips() => Gen.Select(JobGen.Records, JobGen.Time).Sample(
        (record, now) =>
        {
            var ticket = JobTickets.CreateWebhook(record, 2, now);

            Assert.Equal(ticket, TicketSerializer.Read(TicketSerializer.Write(ticket)).Value);
            Assert.Equal((Lane.Webhook, record.Id), (ticket.Lane, ticket.Id));
        });

    [Fact]
    public void SelectCell_WhenPrimaryIsUnhealthy_ReturnsSecondary()
    {
        CellHealth[] healthy = [new(0, true, "", []), new(1, true, "", [])];
        var first = JobTickets.SelectCell("tenant", healthy);
        healthy[first] = new(first, false, "away", []);

        Assert.Equal(1 - first, JobTickets.SelectCell("tenant", healthy));
    }
}
