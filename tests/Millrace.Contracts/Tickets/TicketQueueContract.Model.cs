using CsCheck;
using Millrace.Core.Tickets;

namespace Millrace.Contracts.Tickets;

/// <summary>Compares random single-consumer histories of 100 operations with a model.</summary>
public abstract partial class TicketQueueContract
{
    private const int ModelCredit = 4;

    private static readonly Gen<int> Operations = Gen.Int[0, 999];

    [Theory]
    [InlineData(25)]
    [InlineData(200, Traits = ["Length", "long"])]
    public async Task Queue_WithRandomOperations_DeliversEachTicketOnceInOrder(int histories)
    {
        var queue = await CreateAsync();
        var number = 0;

        await Operations.Array[100].SampleAsync(
            async history =>
            {
                await using var consumer = new Consumer(queue, ModelCredit);
                var model = new QueueModel(queue, consumer, () => ++number);
                foreach (var operation in history) await model.DoAsync(operation);
                await model.DrainAsync();
            },
            iter: histories, threads: 1);
    }

    /// <summary>Tracks the tickets that are waiting and the leases that the consumer holds.</summary>
    private sealed class QueueModel(ITicketQueue queue, Consumer consumer, Func<int> nextNumber)
    {
        private readonly Dictionary<int, (Ticket Ticket, int Deliveries)> _waiting = [];
        private readonly List<ILease> _held = [];

        /// <summary>
        /// Runs the operation that a number encodes. An operation that is not possible becomes an enqueue.
        /// </summary>
        public Task DoAsync(int operation) => (operation % 10) switch
        {
            < 3 when MayLease => LeaseAsync(),
            < 6 when _held.Count > 0 => CompleteAsync(RemoveHeld(operation / 10)),
            6 when _held.Count > 0 => ReleaseAsync(RemoveHeld(operation / 10)),
            _ => EnqueueAsync(operation / 10),
        };

        /// <summary>Completes all remaining tickets. Every ticket must be delivered.</summary>
        public async Task DrainAsync()
        {
            while (_held.Count > 0) await CompleteAsync(RemoveHeld(0));
            while (_waiting.Count > 0)
            {
                await LeaseAsync();
                await CompleteAsync(RemoveHeld(0));
            }
        }

        // The queue may reserve one slot for the interactive lane.
        private bool MayLease => _held.Count < (
            _waiting.Values.Any(one => one.Ticket.Lane == Lane.Interactive) ? ModelCredit
            : _waiting.Count > 0 ? ModelCredit - 1
            : 0);

        private async Task EnqueueAsync(int choice)
        {
            var ticket = NumberedTicket.Create(
                nextNumber(), Lanes.Images[choice % Lanes.Images.Count], $"tenant-{choice / 3 % 3}");
            _waiting.Add(ticket.Number(), (ticket, 0));
            Assert.True(await TryEnqueueAsync(queue, ticket));
        }

        private async Task LeaseAsync()
        {
            var lease = await consumer.NextAsync();
            var number = lease.Ticket.Number();
            Assert.True(_waiting.Remove(number, out var known), $"Ticket {number} is already leased or completed.");
            Assert.Equal(known.Ticket, lease.Ticket);
            Assert.Equal(known.Deliveries + 1, lease.Deliveries);
            if (known.Deliveries == 0) AssertNoneBefore(known.Ticket);
            _held.Add(lease);
        }

        private void AssertNoneBefore(Ticket ticket)
        {
            var before = _waiting.Values.Where(one => one.Deliveries == 0
                && (one.Ticket.Tenant, one.Ticket.Lane) == (ticket.Tenant, ticket.Lane)
                && one.Ticket.Number() < ticket.Number());
            Assert.True(!before.Any(), $"Ticket {ticket.Number()} was delivered before an earlier ticket.");
        }

        private static async Task CompleteAsync(ILease lease) => Assert.True(await lease.CompleteAsync());

        private async Task ReleaseAsync(ILease lease)
        {
            _waiting.Add(lease.Ticket.Number(), (lease.Ticket, lease.Deliveries));
            await lease.ReleaseAsync(TimeSpan.Zero);
        }

        private ILease RemoveHeld(int choice)
        {
            var lease = _held[choice % _held.Count];
            _held.Remove(lease);
            return lease;
        }
    }
}
