using Millrace.Imaging.Info;
using Millrace.Urls.Signing;

namespace Millrace.Urls;

/// <summary>
/// What a URL asks to be told of a picture: <c>/info/signature/options/source</c>. Its signature is not checked yet.
/// </summary>
public sealed record PictureInfoUrl
{
    /// <summary>The path, as it was signed.</summary>
    public required SignedPath Path { get; init; }

    /// <summary>As <see cref="PictureUrl.Source"/>.</summary>
    public required string Source { get; init; }

    /// <summary>As <see cref="PictureUrl.ExpiresAt"/>.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>What is told.</summary>
    public InfoParts Parts { get; init; }

    /// <summary>Most colours of a palette, 2 to 256; 0: none.</summary>
    public int PaletteMax { get; init; }

    /// <summary>Components of a BlurHash across and down, each 1 to 9; 0: none.</summary>
    public (int X, int Y) Blurhash { get; init; }

    /// <summary>Hashes of the source: md5, sha1, sha256, sha512.</summary>
    public IReadOnlyList<string> Hashes { get; init; } = [];

    /// <summary>Returns the part of the request that a kernel handles.</summary>
    public InfoRequest ToRequest() => new(Parts, PaletteMax, Blurhash.X, Blurhash.Y);
}

/// <summary>The outcome of reading such a URL: exactly one of the two is not null.</summary>
/// <param name="Url">What it asks for.</param>
/// <param name="Refusal">The first thing in it that is not allowed.</param>
public readonly record struct PictureInfoReading(PictureInfoUrl? Url, PictureUrlRefusal? Refusal);
