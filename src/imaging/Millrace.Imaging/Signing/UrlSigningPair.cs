namespace Millrace.Imaging.Signing;

/// <summary>A key and salt for signing URLs. <see cref="ToString"/> omits both secrets.</summary>
/// <param name="Key">16 to 64 bytes, in hexadecimal.</param>
/// <param name="Salt">16 to 64 bytes, in hexadecimal.</param>
public sealed record UrlSigningPair(string Id, string Key, string Salt)
{
    /// <summary>The time at which management stored the pair, or null if that is unknown.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    public override string ToString() => Id;
}
