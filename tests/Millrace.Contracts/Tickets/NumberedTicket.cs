using System.Text.Json;
using Millrace.Core.Tickets;

namespace Millrace.Contracts.Tickets;

/// <summary>Creates tickets that are identified by a number.</summary>
public static class NumberedTicket
{
    private static readonly JsonElement Newer = JsonElement.Parse("""{"of":"tomorrow"}""");

    /// <summary>Creates a ticket that has the number in both its ID and its source size.</summary>
    public static Ticket Create(int number, Lane lane = Lane.Interactive, string tenant = "tenant-a") => new()
    {
        Id = new Guid(number, 0, 0, new byte[8]),
        Tenant = tenant,
        Lane = lane,
        Cell = 0,
        Transform = "width=300&format=webp",
        Source = Ticket.InProcessSource,
        ContentHash = new string('a', 64),
        SourceBytes = number,
        Pixels = 12_000_000,
        Deadline = new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero),
        Remaining = TimeSpan.FromSeconds(15),
        Trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
    };

    /// <summary>Creates a ticket with an unknown field, as a newer build would write.</summary>
    public static Ticket WithNewerField(int number, Lane lane) =>
        Create(number, lane) with { Newer = new Dictionary<string, JsonElement> { ["colour"] = Newer } };

    /// <summary>Returns the number of a ticket.</summary>
    public static int Number(this Ticket ticket) => (int)ticket.SourceBytes;
}
