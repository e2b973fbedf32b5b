using Millrace.Core.Identity;
using Millrace.Imaging.Signing;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>Whose a picture's URL is, and what holds for it.</summary>
/// <param name="Caller">Whose limits hold, and who is counted.</param>
/// <param name="Rules">How its URLs are read.</param>
/// <param name="Pairs">Sign them.</param>
internal sealed record ImageUrlOwner(Caller Caller, ImageUrlRules Rules, IReadOnlyList<UrlSigningPair> Pairs)
{
    // What people write who have read imgproxy's documentation, and ours.
    private static readonly string[] NoSignatures = ["unsafe", "insecure", "_"];

    /// <summary>Signatures that pass unchecked.</summary>
    public IReadOnlyList<string> Trusted { get; init; } = [];

    /// <summary>Whether URLs pass that nobody signed.</summary>
    public bool AllowsUnsigned { get; init; }

    /// <summary>The sources that may be named; null: those of the server's own settings.</summary>
    public IReadOnlyList<AllowedSource>? Sources { get; init; }

    /// <summary>Folders of the operator's own stores that may be named beside these.</summary>
    public IReadOnlyList<string>? Originals { get; init; }

    /// <summary>Source of the picture that is shown where another cannot be; null: none.</summary>
    public string? Fallback { get; init; }

    /// <summary>
    /// Whether a URL was made by somebody who may. Without a pair no signature can be right: any word passes then,
    /// where unsigned URLs do, and nothing where they do not.
    /// </summary>
    public bool Accepts(SignedPath path, int signatureSize) =>
        (AllowsUnsigned && (Pairs.Count == 0 || IsUnsignedPlaceholder(path.Signature.Span)))
        || UrlSignature.IsValid(path, Pairs, signatureSize, Trusted);

    private static bool IsUnsignedPlaceholder(ReadOnlySpan<char> signature)
    {
        foreach (var word in NoSignatures)
        {
            if (signature.SequenceEqual(word)) return true;
        }
        return false;
    }
}
