using System.Text;
using System.Text.Json;
using Millrace.Core.Api;
using Millrace.Core.Webhooks;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

public sealed class OriginalEventTests : IDisposable
{
    private const string Body = """{"type":"original.stored","data":{"path":"sellers/4/a.jpg","sha256":"ab"}}""";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-webhooks-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(OriginalEvent.TypeName)]
    [InlineData("job.succeeded")]
    public async Task Send_WithAnyStoredType_IsDeliveredToEndpointThatListsOtherTypes(string storedType)
    {
        await using var receiver = await Receiver.StartAsync(204);
        var endpoint = Sender.Endpoint(receiver.Url) with { Types = ["budget.warning"] };
        await using var sender = Sender.Create(_folder, [endpoint]);
        var delivery = await ScheduleAsync(sender, receiver.Url + "/photos?token=secret", storedType);

        await HandleAsync(sender, delivery);

        var heard = Assert.Single(receiver.All);
        var stored = (await sender.Objects.GetDeliveryAsync(Sender.Tenant, delivery.Id, Cancel))!;
        var shown = DeliveryDto.From(stored);
        Assert.Equal(("/hook/photos?token=secret", Body), (heard.Path, Encoding.UTF8.GetString(heard.Body)));
        Assert.Equal(("original.stored", "delivered"), (shown.Type, shown.State));
        Assert.Equal(receiver.Url + "/photos", shown.Endpoint);
        Assert.Equal(("sellers/4/a.jpg", "ab"), stored.GetOriginal());
    }

    [Fact]
    public async Task Send_WhenErasedDuringTheAttempt_DoesNotStoreTheDeliveryAgain()
    {
        var erased = new TaskCompletionSource();
        await using var receiver = await Receiver.StartAsync(_ => erased.Task);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        var delivery = await ScheduleAsync(sender, "main");

        var sending = HandleAsync(sender, delivery);
        await receiver.NextAsync();
        await sender.Store.DeleteAsync(WebhookKeys.GetDeliveryKey(Sender.Tenant, delivery.Id), Cancel);
        erased.SetResult();
        await sending;

        Assert.Null(await sender.Objects.GetDeliveryAsync(Sender.Tenant, delivery.Id, Cancel));
    }

    // The sender has read the delivery before the erasure, and writes it afterward.
    [Fact]
    public async Task Write_OfAnErasedEvent_IsUndone()
    {
        await using var sender = Sender.Create(_folder, []);
        var delivery = await ScheduleAsync(sender, "main");

        await sender.Objects.EraseEventAsync(Sender.Tenant, delivery.Id, Cancel);
        await sender.Objects.PutAsync(delivery with { State = DeliveryState.Failed }, Cancel);

        Assert.Null(await sender.Objects.GetDeliveryAsync(Sender.Tenant, delivery.Id, Cancel));
    }

    [Fact]
    public async Task Ticket_OfASenderThatCrashedAfterWritingAnErasedEvent_DeletesItUnsent()
    {
        await using var receiver = await Receiver.StartAsync(204);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        var delivery = await ScheduleAsync(sender, "main");
        await sender.Objects.EraseEventAsync(Sender.Tenant, delivery.Id, Cancel);
        await sender.Objects.ScheduleAsync(delivery, Cancel);

        await HandleAsync(sender, delivery);

        Assert.Empty(receiver.All);
        Assert.Null(await sender.Objects.GetDeliveryAsync(Sender.Tenant, delivery.Id, Cancel));
    }

    [Fact]
    public async Task JobEvent_NamesTheSource()
    {
        await using var sender = Sender.Create(_folder, []);
        var record = await sender.EndJobAsync() with { SourceName = "original:///a.jpg" };
        var outcome = await sender.Get<Core.Jobs.JobRepository>().GetOutcomeAsync(record.Tenant, record.Id, Cancel);

        var data = JsonElement.Parse(WebhookBody.Write(record, outcome!)).GetProperty("data");

        Assert.Equal("original:///a.jpg", data.GetProperty("source").GetString());
    }

    private static async Task<WebhookDelivery> ScheduleAsync(
        Sender sender, string webhook, string type = OriginalEvent.TypeName)
    {
        var id = Guid.CreateVersion7(sender.Time.GetUtcNow());
        var delivery = new WebhookDelivery
        {
            Id = id,
            Tenant = Sender.Tenant,
            MessageId = OriginalEvent.GetMessageId(id),
            Type = type,
            Endpoint = webhook,
            Body = Body,
            State = DeliveryState.Pending,
            BegunAt = sender.Time.GetUtcNow(),
        };
        await sender.Objects.ScheduleAsync(delivery, Cancel);
        return delivery;
    }

    private static async Task HandleAsync(Sender sender, WebhookDelivery delivery)
    {
        var due = await sender.Objects.GetDueAsync(Assert.Single(await sender.DueAsync()), Cancel);
        var ticket = WebhookTickets.Create(due!, cell: 0, delivery.BegunAt);
        Assert.True(await sender.Get<DeliveryHandler>().HandleAsync(ticket, Cancel));
    }
}
