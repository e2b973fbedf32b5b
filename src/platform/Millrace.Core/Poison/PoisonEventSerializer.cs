using System.Text.Json;
using Millrace.Primitives;

namespace Millrace.Core.Poison;

/// <summary>
/// Serializes poison ledger events as JSON. As with tickets, the field <c>v</c> holds the format version. Fields can be
/// added within a version, and readers ignore unknown fields. Events with another version are reported as unreadable.
/// </summary>
public static class PoisonEventSerializer
{
    /// <summary>The format version that this build writes and reads.</summary>
    public const int Version = 1;

    /// <summary>Maximum size of a serialized event, in bytes.</summary>
    public const int BytesMax = 4 * 1024;

    /// <summary>Serializes an event. The timestamp is truncated to milliseconds.</summary>
    /// <exception cref="ArgumentException">The serialized event exceeds <see cref="BytesMax"/>.</exception>
    public static byte[] Write(PoisonEvent poisonEvent)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(
            PoisonEventDto.From(poisonEvent), PoisonJson.Default.PoisonEventDto);
        return bytes.Length <= BytesMax
            ? bytes
            : throw new ArgumentException($"The event is {bytes.Length} bytes long; the limit is {BytesMax}.");
    }

    /// <summary>Deserializes an event, or returns the reason why this build cannot read it. Never throws.</summary>
    public static Result<PoisonEvent, string> Read(ReadOnlySpan<byte> text)
    {
        if (text.Length > BytesMax) return $"The event is {text.Length} bytes long; the limit is {BytesMax}.";
        try
        {
            var form = JsonSerializer.Deserialize(text, PoisonJson.Default.PoisonEventDto);
            return form is null ? "The event must be a JSON object, not null." : form.ToEvent();
        }
        catch (JsonException exception)
        {
            return $"The message is not a valid event: {exception.Message}";
        }
    }
}
