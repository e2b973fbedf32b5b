using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>The request body for importing an existing URL signing pair.</summary>
public sealed record PairBody
{
    [Description("Signing key, 16 to 64 bytes in hexadecimal.")]
    public required string Key { get; init; }

    [Description("Salt, 16 to 64 bytes in hexadecimal.")]
    public required string Salt { get; init; }
}

/// <summary>A URL signing pair in a response, without its secrets.</summary>
public record PairForm
{
    [Description("Signing pair ID.")]
    public required string Id { get; init; }

    [Description("Time at which the pair was generated or imported. Omitted if it was not recorded.")]
    public DateTimeOffset? CreatedAt { get; init; }
}

/// <summary>The response for a generated signing pair. This is the only response that contains the secrets.</summary>
public sealed record NewPairForm : PairForm
{
    [Description("Signing key in hexadecimal. Store it securely, because it cannot be retrieved again.")]
    public required string Key { get; init; }

    [Description("Salt in hexadecimal. Store it securely, because it cannot be retrieved again.")]
    public required string Salt { get; init; }
}
