using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Primitives;

namespace Millrace.Core.Tickets;

/// <summary>The JSON representation of a ticket. Field names are short and include their unit.</summary>
internal sealed class TicketDto
{
    [JsonPropertyName("v")] public int? V { get; set; }

    [JsonPropertyName("id")] public Guid? Id { get; set; }

    [JsonPropertyName("tenant")] public string? Tenant { get; set; }

    [JsonPropertyName("lane")] public int? Lane { get; set; }

    [JsonPropertyName("cell")] public int? Cell { get; set; }

    [JsonPropertyName("transform")] public string? Transform { get; set; }

    [JsonPropertyName("source")] public string? Source { get; set; }

    [JsonPropertyName("sha256")] public string? Sha256 { get; set; }

    [JsonPropertyName("bytes")] public long Bytes { get; set; }

    [JsonPropertyName("pixels")] public long Pixels { get; set; }

    [JsonPropertyName("deadlineMs")] public long DeadlineMs { get; set; }

    [JsonPropertyName("remainingMs")] public long RemainingMs { get; set; }

    [JsonPropertyName("attempt")] public int Attempt { get; set; } = 1;

    [JsonPropertyName("strikes")] public int Strikes { get; set; }

    [JsonPropertyName("hedge"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Hedge { get; set; }

    [JsonPropertyName("trace"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Trace { get; set; }

    [JsonExtensionData] public Dictionary<string, JsonElement>? Newer { get; set; }

    public static TicketDto From(Ticket ticket) => new()
    {
        V = TicketSerializer.Version,
        Id = ticket.Id,
        Tenant = ticket.Tenant,
        Lane = (int)ticket.Lane,
        Cell = ticket.Cell,
        Transform = ticket.Transform,
        Source = ticket.Source,
        Sha256 = ticket.ContentHash,
        Bytes = ticket.SourceBytes,
        Pixels = ticket.Pixels,
        DeadlineMs = ticket.Deadline.ToUnixTimeMilliseconds(),
        RemainingMs = (long)ticket.Remaining.TotalMilliseconds,
        Attempt = ticket.Attempt,
        Strikes = ticket.Strikes,
        Hedge = ticket.Hedge,
        Trace = ticket.Trace,
        Newer = ticket.Newer?.ToDictionary(),
    };

    public Result<Ticket, string> ToTicket()
    {
        if (V != TicketSerializer.Version)
        {
            var found = V?.ToString(CultureInfo.InvariantCulture) ?? "missing";
            return $"The ticket version is {found}, but this build requires {TicketSerializer.Version}.";
        }
        if (GetValidationError() is { } missing) return missing;
        return new Ticket
        {
            Id = Id!.Value,
            Tenant = Tenant!,
            Lane = (Lane)Lane!.Value,
            Cell = Cell!.Value,
            Transform = Transform!,
            Source = Source!,
            ContentHash = Sha256!,
            SourceBytes = Bytes,
            Pixels = Pixels,
            Deadline = DateTimeOffset.FromUnixTimeMilliseconds(DeadlineMs),
            Remaining = TimeSpan.FromMilliseconds(RemainingMs),
            Attempt = Attempt,
            Strikes = Strikes,
            Hedge = Hedge,
            Trace = Trace,
            Newer = Newer,
        };
    }

    private string? GetValidationError()
    {
        if (Id is null || string.IsNullOrEmpty(Tenant) || Transform is null || string.IsNullOrEmpty(Source))
            return "The ticket is missing the 'id', 'tenant', 'transform' or 'source' field.";
        if (Lane is not { } lane || !Enum.IsDefined((Lane)lane)) return $"The ticket's lane '{Lane}' is unknown.";
        if (Cell is not >= 0) return "The ticket's 'cell' field is missing or negative.";
        if (Sha256 is not { Length: 64 } hash || !hash.All(char.IsAsciiHexDigitLower))
            return "The ticket's 'sha256' field must be 64 lowercase hexadecimal digits.";
        return GetRangeError();
    }

    private string? GetRangeError()
    {
        if (Bytes < 0 || Pixels < 0 || Attempt < 1 || Strikes < 0)
            return "The ticket's 'bytes', 'pixels', 'attempt' or 'strikes' field is out of range.";
        var deadlineMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        var isTime = DeadlineMs >= 0 && DeadlineMs <= deadlineMax && RemainingMs >= 0 && RemainingMs <= deadlineMax;
        return isTime ? null : "The ticket's deadline is out of range.";
    }
}

[JsonSerializable(typeof(TicketDto))]
internal sealed partial class TicketJson : JsonSerializerContext;
