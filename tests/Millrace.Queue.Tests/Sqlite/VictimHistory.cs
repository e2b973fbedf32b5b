using System.Globalization;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;

namespace Millrace.Queue.Tests.Sqlite;

/// <summary>
/// Records the output of successive runs of the child process and verifies the queue after each run. The queue must
/// contain every acknowledged ticket that was not completed, in order, and no ticket whose completion was acknowledged.
/// </summary>
internal sealed class VictimHistory
{
    private const int Tenants = 3;

    private readonly Dictionary<int, TicketState> _known = [];
    private readonly int[] _lastFirst = [-1, -1, -1];
    private int _next = 1;

    /// <summary>The number of acknowledged enqueues in all runs.</summary>
    public int Stored { get; private set; }

    /// <summary>The number of acknowledged completions in all runs.</summary>
    public int Completed { get; private set; }

    /// <summary>The first ticket number for the next run. It is unused and maps to the first tenant.</summary>
    public int NextFirst => _next + ((Tenants - (_next % Tenants)) % Tenants);

    /// <summary>Records one line of output.</summary>
    public void Record(string line)
    {
        var words = line.Split(' ');
        var number = int.Parse(words[1], CultureInfo.InvariantCulture);
        switch (words[0])
        {
            case "?":
                _known.Add(number, new TicketState());
                _next = Math.Max(_next, number + 1);
                break;
            case "+":
                _known[number].IsStored = true;
                Stored++;
                break;
            case "l":
                Leased(number, int.Parse(words[2], CultureInfo.InvariantCulture));
                break;
            case "b":
                _known[number].IsCompleting = true;
                break;
            case "-":
                Assert.False(_known[number].IsGone, $"The completion of ticket {number} was acknowledged twice.");
                _known[number].IsGone = true;
                Completed++;
                break;
        }
    }

    /// <summary>
    /// Compares the queue contents with the recorded output, then uses the contents as the new baseline.
    /// </summary>
    /// <param name="leases">All tickets in the queue, in delivery order.</param>
    public void Verify(IReadOnlyList<ILease> leases)
    {
        var found = leases.ToDictionary(lease => lease.Ticket.Number());
        foreach (var tenant in leases.GroupBy(lease => lease.Ticket.Tenant, lease => lease.Ticket.Number()))
            Assert.Equal(tenant.Order(), tenant);
        foreach (var (number, lease) in found)
        {
            Assert.True(_known.TryGetValue(number, out var known), $"Ticket {number} was never enqueued.");
            Assert.False(known.IsGone, $"Ticket {number} reappeared after it was removed.");
            Assert.True(lease.Deliveries > known.Deliveries, $"A delivery of ticket {number} was not counted.");
            (known.IsStored, known.IsCompleting, known.Deliveries) = (true, false, lease.Deliveries);
        }
        foreach (var (number, known) in _known.Where(one => !found.ContainsKey(one.Key)))
        {
            Assert.True(
                !known.IsStored || known.IsCompleting || known.IsGone, $"Acknowledged ticket {number} was lost.");
            known.IsGone = true;
        }
    }

    private void Leased(int number, int deliveries)
    {
        var known = _known[number];
        Assert.False(known.IsGone, $"Ticket {number} was delivered after its completion.");
        Assert.True(deliveries > known.Deliveries, $"A delivery of ticket {number} was not counted.");
        known.Deliveries = deliveries;
        if (deliveries > 1) return;
        Assert.True(number > _lastFirst[number % Tenants], $"Ticket {number} was delivered after a later ticket.");
        _lastFirst[number % Tenants] = number;
    }

    private sealed class TicketState
    {
        public bool IsStored { get; set; }

        public bool IsCompleting { get; set; }

        public bool IsGone { get; set; }

        public int Deliveries { get; set; }
    }
}
