using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Contracts.Tickets;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Queue.Sqlite;
using Millrace.Webhooks.Retries;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

/// <summary>Tests webhook attempts that become due while the queue is full.</summary>
public sealed class DueAttemptScannerTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-webhooks-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Scan_WhileQueueIsFull_KeepsAttemptUntilThereIsCapacity()
    {
        await using var receiver = await Receiver.StartAsync(500, 200);
        var room = new QueueCapacity();
        await using var sender = CreateSender(receiver, room);
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();
        var handler = sender.Get<DeliveryHandler>();
        await handler.HandleAsync(sender.CreateTicket(record), CancellationToken.None);
        sender.Time.Advance(TimeSpan.FromMinutes(1));

        room.IsFull = true;
        var whileFull = await sender.Get<DueAttemptScanner>().ScanAsync(CancellationToken.None);
        var left = await sender.DueAsync();
        room.IsFull = false;
        var withRoom = await sender.Get<DueAttemptScanner>().ScanAsync(CancellationToken.None);
        await using var consumer = new Consumer(sender.Queue, 1, [Lane.Webhook]);
        await handler.HandleAsync((await consumer.NextAsync()).Ticket, CancellationToken.None);

        Assert.Equal((0, 1), (whileFull, withRoom));
        Assert.Single(left);
        Assert.Empty(await sender.DueAsync());
        Assert.Equal(DeliveryState.Delivered, (await sender.DeliveryAsync(record))!.State);
    }

    [Fact]
    public async Task Process_OftenRedeliveredTicket_IsReleasedWhileQueueIsFull()
    {
        await using var receiver = await Receiver.StartAsync(200);
        var room = new QueueCapacity { IsFull = true };
        await using var sender = CreateSender(receiver, room);
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();
        // Makes the job record unreadable, so that the ticket is requeued.
        await sender.Store.PutAsync(
            JobKeys.Record(record.Tenant, record.Id), "{\"v\":2}"u8.ToArray(), PutMode.Replace, CancellationToken.None);
        var lease = new RedeliveredLease(sender.CreateTicket(record));

        await sender.Get<LeaseManager>().ProcessAsync(lease, CancellationToken.None);

        Assert.Equal((false, true), (lease.IsCompleted, lease.IsReleased));
    }

    private Sender CreateSender(Receiver receiver, QueueCapacity room) => Sender.Create(
        _folder, [Sender.Endpoint(receiver.Url)], change: services => services.AddSingleton<ITicketQueue>(
            provider => new LimitedQueue(provider.GetRequiredService<SqliteTicketQueue>(), room)));

    private sealed class QueueCapacity
    {
        public bool IsFull { get; set; }
    }

    private sealed class LimitedQueue(ITicketQueue inner, QueueCapacity room) : ITicketQueue
    {
        public IReadOnlyList<CellHealth> Health => inner.Health;

        public Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken) =>
            room.IsFull ? Task.FromResult(EnqueueOutcome.Full) : inner.EnqueueAsync(ticket, cancellationToken);

        public async IAsyncEnumerable<ILease> LeaseAsync(
            IReadOnlyList<Lane> lanes, LeaseCredit credit, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await foreach (var lease in inner.LeaseAsync(lanes, credit, cancellationToken)) yield return lease;
        }
    }

    private sealed class RedeliveredLease(Ticket ticket) : ILease
    {
        public bool IsCompleted { get; private set; }

        public bool IsReleased { get; private set; }

        public Ticket Ticket => ticket;

        public int Deliveries => 12;

        public ValueTask<bool> CompleteAsync() => new(IsCompleted = true);

        public ValueTask ReleaseAsync(TimeSpan delay)
        {
            IsReleased = true;
            return ValueTask.CompletedTask;
        }
    }
}
