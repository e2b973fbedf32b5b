namespace Millrace.Imaging.Signing;

/// <summary>Key and salt of signed URLs. Its text tells neither.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Key">Hexadecimal, 16 to 64 bytes.</param>
/// <param name="Salt">Hexadecimal, 16 to 64 bytes.</param>
public sealed record UrlSigningPair(string Id, string Key, string Salt)
{
    public override string ToString() => Id;
}
