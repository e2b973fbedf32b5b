using System.Text.Json;
using Millrace.Primitives;

namespace Millrace.Core.Tickets;

/// <summary>
/// Serializes tickets as JSON. The field <c>v</c> holds the format version. Fields can be added within a version, and
/// readers preserve unknown fields. Changing the meaning of a field requires a new version, which older builds reject.
/// </summary>
public static class TicketSerializer
{
    /// <summary>The format version that this build writes and reads.</summary>
    public const int Version = 1;

    /// <summary>
    /// Maximum size of a serialized ticket, in bytes. This allows 1 KiB for the fixed fields plus a long transform.
    /// </summary>
    public const int BytesMax = 16 * 1024;

    /// <summary>
    /// Validates and serializes a ticket, so that an invalid ticket fails here instead of being dead-lettered later.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The ticket exceeds <see cref="BytesMax"/> or is invalid, for example because it has no deadline.
    /// </exception>
    public static byte[] Write(Ticket ticket)
    {
        var form = TicketDto.From(ticket);
        if (form.ToTicket().Error is { } reason) throw new ArgumentException(reason);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(form, TicketJson.Default.TicketDto);
        return bytes.Length <= BytesMax
            ? bytes
            : throw new ArgumentException($"The ticket is {bytes.Length} bytes long; the limit is {BytesMax}.");
    }

    /// <summary>Deserializes a ticket, or returns the reason why this build cannot process it. Never throws.</summary>
    public static Result<Ticket, string> Read(ReadOnlySpan<byte> text)
    {
        if (text.Length > BytesMax) return $"The ticket is {text.Length} bytes long; the limit is {BytesMax}.";
        try
        {
            var form = JsonSerializer.Deserialize(text, TicketJson.Default.TicketDto);
            return form is null ? "The ticket must be a JSON object, not null." : form.ToTicket();
        }
        catch (JsonException exception)
        {
            return $"The message is not a valid ticket: {exception.Message}";
        }
    }
}
