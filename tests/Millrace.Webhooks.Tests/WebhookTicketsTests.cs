using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks.Tests;

public sealed class WebhookTicketsTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void IsReplay_AfterSerialization_IsThatOfTheAttempt(bool isReplay)
    {
        var at = DateTimeOffset.UnixEpoch.AddYears(56);
        var due = new WebhookDue("open", Guid.CreateVersion7(at), at, isReplay);

        var bytes = TicketSerializer.Write(WebhookTickets.Create(due, 0, at));

        Assert.Equal(isReplay, WebhookTickets.IsReplay(TicketSerializer.Read(bytes).Value!));
    }
}
