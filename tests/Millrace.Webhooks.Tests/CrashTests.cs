using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Tickets;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Queue.Sqlite;
using Millrace.Storage.Files;
using Millrace.Webhooks.Retries;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

/// <summary>Crashes a sender at each step in turn, and starts a new sender on the same store and queue.</summary>
public sealed class CrashTests
{
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sender_WhenKilledAtAnyStep_DeliversMessageWithStableId(bool after)
    {
        var (at, wasStruck) = (0, true);
        while (wasStruck)
        {
            var fate = new CrashInjector(++at, after);
            await RunAsync(fate);
            wasStruck = fate.HasCrashed;
            Assert.True(at < 200, "The delivery did not finish within 200 steps.");
        }

        // Checks that the crashes covered a complete run of two failures, two waits and a delivery.
        Assert.True(at > 25, $"The delivery took only {at} steps.");
    }

    private static async Task RunAsync(CrashInjector fate)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-webhooks-");
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 11, 25, 3, 0, 0, TimeSpan.Zero));
        await using var receiver = await Receiver.StartAsync(500, 503, 200);
        var record = await BeginAsync(folder, receiver, time);

        var isOver = false;
        for (var lives = 0; !isOver; lives++)
        {
            Assert.True(lives < 3, "The sender crashed more often than expected.");
            await using var sender = Sender.Create(
                folder, [Sender.Endpoint(receiver.Url)], time, change: services => AddCrashInjection(services, fate));
            isOver = await RunAsync(sender, record);
        }

        Assert.Single(receiver.All.Select(heard => heard.Id).Distinct());
        Assert.InRange(receiver.All.Count, 3, 5);
        folder.Delete(recursive: true);
    }

    private static async Task<JobRecord> BeginAsync(DirectoryInfo folder, Receiver receiver, FakeTimeProvider time)
    {
        await using var sender = Sender.Create(folder, [Sender.Endpoint(receiver.Url)], time);
        await sender.OpenAsync();
        return await sender.EnqueueJobAsync();
    }

    // Alternates between draining the queue and scanning for due attempts until the message is delivered and no work
    // remains. Returns false if the sender crashes.
    private static async Task<bool> RunAsync(Sender sender, JobRecord record)
    {
        await sender.OpenAsync();
        try
        {
            for (var turn = 0; turn < 20; turn++)
            {
                await HandleAllAsync(sender);
                sender.Time.Advance(Later);
                await sender.Get<DueAttemptScanner>().ScanAsync(CancellationToken.None);
                if (await IsFinishedAsync(sender, record)) return true;
            }
            throw new InvalidOperationException("The message was not delivered.");
        }
        catch (CrashException)
        {
            return false;
        }
    }

    private static async Task HandleAllAsync(Sender sender)
    {
        var handler = sender.Get<DeliveryHandler>();
        while (sender.Get<SqliteTicketQueue>().Health[0].Lanes.Single(lane => lane.Lane == Lane.Webhook).Depth > 0)
        {
            await using var consumer = new Consumer(sender.Queue, 1, [Lane.Webhook]);
            var lease = await consumer.NextAsync();
            if (await handler.HandleAsync(lease.Ticket, CancellationToken.None)) await lease.CompleteAsync();
        }
    }

    private static async Task<bool> IsFinishedAsync(Sender sender, JobRecord record)
    {
        var store = sender.Get<FileObjectStore>();
        await foreach (var _ in store.ListAsync(WebhookKeys.Due, null, CancellationToken.None)) return false;
        var delivery = await new WebhookObjects(store).GetDeliveryAsync(
            record.Tenant, record.Id, CancellationToken.None);
        var lane = sender.Get<SqliteTicketQueue>().Health[0].Lanes.Single(lane => lane.Lane == Lane.Webhook);
        return delivery?.State == DeliveryState.Delivered && lane.Depth == 0;
    }

    private static void AddCrashInjection(IServiceCollection services, CrashInjector fate)
    {
        services.AddSingleton<IObjectStore>(
            provider => new CrashingStore(provider.GetRequiredService<FileObjectStore>(), fate));
        services.AddSingleton<ITicketQueue>(
            provider => new CrashingQueue(provider.GetRequiredService<SqliteTicketQueue>(), fate));
    }
}
