using System.Text.Json.Serialization;

namespace Millrace.Client;

/// <summary>An error that the server reported, as RFC 9457 problem details.</summary>
public sealed record Problem
{
    private const string TypePrefix = "urn:millrace:problem:";

    /// <summary>The URN that identifies the kind of error.</summary>
    public required string Type { get; init; }

    /// <summary>The stable error code, such as <c>rate-limited</c>, or null if the error is not Millrace's.</summary>
    [JsonIgnore]
    public string? Code => Type.StartsWith(TypePrefix, StringComparison.Ordinal) ? Type[TypePrefix.Length..] : null;

    /// <summary>The HTTP status.</summary>
    public int Status { get; init; }

    /// <summary>A summary that is the same for every occurrence of the code.</summary>
    public string? Title { get; init; }

    /// <summary>What went wrong and what to do. The wording can change.</summary>
    public string? Detail { get; init; }

    /// <summary>The name of the invalid parameter, if any.</summary>
    public string? Parameter { get; init; }

    /// <summary>A description of the parameter's valid values.</summary>
    public string? Allowed { get; init; }

    /// <summary>The ID of the request in the server's log.</summary>
    [JsonPropertyName("job")]
    public string? RequestId { get; init; }

    /// <summary>Formats the title, the detail and the valid values as a message.</summary>
    public override string ToString()
    {
        var isRepeated = Title is not null && Detail?.StartsWith(Title, StringComparison.Ordinal) == true;
        string?[] parts = [isRepeated ? null : Title ?? Type, Detail, Allowed];
        var given = parts.Where(part => !string.IsNullOrEmpty(part));
        return string.Join(": ", given.Select(part => part!.TrimEnd('.'))) + ".";
    }
}
