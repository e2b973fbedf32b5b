using Millrace.Imaging.Signing;

namespace Millrace.Urls.Signing;

/// <summary>The signatures that the owner of a URL accepts.</summary>
/// <param name="Pairs">The signing pairs. A signature from any pair is accepted.</param>
/// <param name="SignatureSize">The length to which signatures are truncated, in bytes.</param>
public sealed record SigningPolicy(IReadOnlyList<UrlSigningPair> Pairs, int SignatureSize)
{
    /// <summary>The signatures that are accepted without verification.</summary>
    public IReadOnlyList<string> Trusted { get; init; } = [];

    /// <summary>The number of characters to which thumbor signatures are truncated, or 0 for no truncation.</summary>
    public int SignatureLength { get; init; }

    /// <summary>Whether unsigned URLs are accepted.</summary>
    public bool AllowsUnsigned { get; init; }

    /// <summary>Whether an ImageSharp.Web URL without commands needs no signature.</summary>
    public bool AllowsUnsignedFiles { get; init; }
}
