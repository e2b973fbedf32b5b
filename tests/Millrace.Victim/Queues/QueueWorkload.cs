using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;

namespace Millrace.Victim.Queues;

/// <summary>
/// Enqueues, leases and completes tickets for three tenants until the process is killed. Each step is reported on
/// stdout: <c>? n</c> before an enqueue, <c>+ n</c> after it, <c>l n d</c> for a lease with delivery count d, <c>b
/// n</c> before a completion, and <c>- n</c> after it.
/// </summary>
internal sealed class QueueWorkload(ITicketQueue queue, int firstNumber) : IDisposable
{
    private const int Tenants = 3;
    private const int Credit = 4;
    private const int OutstandingMax = 48;

    private readonly SemaphoreSlim _outstanding = new(OutstandingMax);

    public Task RunAsync() => Task.WhenAll(Enumerable.Range(0, Tenants).Select(EnqueueAsync).Append(LeaseAsync()));

    public void Dispose() => _outstanding.Dispose();

    private async Task EnqueueAsync(int tenant)
    {
        for (var number = firstNumber + tenant; ; number += Tenants)
        {
            await _outstanding.WaitAsync();
            Report($"? {number}");
            var ticket = NumberedTicket.Create(number, Lane.Bulk, $"tenant-{number % Tenants}");
            await queue.EnqueueAsync(ticket, CancellationToken.None);
            Report($"+ {number}");
        }
    }

    private async Task LeaseAsync()
    {
        var credit = new LeaseCredit(Credit);
        await foreach (var lease in queue.LeaseAsync(Lanes.Images, credit, CancellationToken.None))
        {
            Report($"l {lease.Ticket.Number()} {lease.Deliveries}");
            _ = CompleteAsync(lease);
        }
    }

    private async Task CompleteAsync(ILease lease)
    {
        await Task.Yield();
        Report($"b {lease.Ticket.Number()}");
        if (await lease.CompleteAsync()) Report($"- {lease.Ticket.Number()}");

        // Tickets from an earlier run did not acquire the semaphore in this run.
        if (lease.Ticket.Number() >= firstNumber) _outstanding.Release();
    }

    private static void Report(string line) => Console.Out.WriteLine(line);
}
