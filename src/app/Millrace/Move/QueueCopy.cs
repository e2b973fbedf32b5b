using Millrace.Backups;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Sqlite;
using Millrace.Webhooks;

namespace Millrace.Move;

/// <summary>
/// Turns the tickets of a stopped server into the objects from which a region enqueues them. Most have one already,
/// but replays and budget alerts exist only in the queue. Unlike a ticket, an object can be withdrawn by a later run.
/// </summary>
internal static class QueueCopy
{
    // The server never delivers a parked ticket either.
    private const string UnknownTablesSql =
        "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT IN ('tickets', 'parked')";

    /// <summary>Returns the number of tickets.</summary>
    /// <exception cref="InvalidDataException">The queue has something that cannot be moved.</exception>
    public static async Task<int> RunAsync(
        string data, IObjectStore bucket, MoveJournal journal, CancellationToken cancel)
    {
        var tickets = Read(Path.Combine(data, "queue", "queue.db"));
        var objects = tickets.DistinctBy(each => each.Key).ToList();
        journal.Announce(objects.Select(each => each.Key).Except(journal.ReadObjects().Keys));
        await Progress.ForEachAsync(objects, "waiting messages copied", StoreAsync, cancel);
        return tickets.Count;

        async Task StoreAsync((ObjectKey Key, byte[] Content) entry)
        {
            await bucket.PutAsync(entry.Key, entry.Content, PutMode.Create, cancel);
            await using var stored = await bucket.GetAsync(entry.Key, null, cancel);
            using var content = new MemoryStream();
            if (stored is not null) await stored.Content.CopyToAsync(content, cancel);
            if (stored is null || !content.ToArray().SequenceEqual(entry.Content))
                throw new IOException($"The bucket's '{entry.Key}' differs from what was stored. Check the bucket.");
        }
    }

    private static List<(ObjectKey Key, byte[] Content)> Read(string path)
    {
        using var queue = BackupDatabases.OpenLive(path);
        using var tables = new Statement(queue, UnknownTablesSql);
        if (tables.Query(row => row.GetString(0)) is [var table, ..])
            throw new InvalidDataException($"The server's queue has the table '{table}', which cannot be moved.");
        using var tickets = new Statement(queue, "SELECT body, enqueued_ms FROM tickets");
        return tickets.Query(row => ToObject(
            row.GetFieldValue<byte[]>(0), DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1))));
    }

    private static (ObjectKey, byte[]) ToObject(byte[] body, DateTimeOffset enqueuedAt)
    {
        var ticket = TicketSerializer.Read(body).Value;
        if (ticket?.Lane == Lane.Bulk) return (JobKeys.OpenEntry(ticket.Tenant, ticket.Id), []);
        if (ticket?.Lane != Lane.Webhook)
        {
            throw new InvalidDataException(
                "The server's queue has a message that cannot be moved. Start the server, and let it empty its queue.");
        }
        var due = new WebhookDue(ticket.Tenant, ticket.Id, enqueuedAt, WebhookTickets.IsReplay(ticket));
        return (WebhookKeys.GetDueKey(due), WebhookSerializer.Write(due));
    }
}
