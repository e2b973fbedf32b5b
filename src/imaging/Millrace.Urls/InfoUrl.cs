using System.Text.Json.Serialization;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Info;
using Millrace.Urls.Signing;

namespace Millrace.Urls;

/// <summary>
/// A parsed info URL of the form <c>/info/signature/options/source</c>. Parsing does not verify the signature.
/// </summary>
public sealed record InfoUrl
{
    /// <summary>The signature and the signed part of the path.</summary>
    public required SignedPath Path { get; init; }

    /// <inheritdoc cref="ImageUrl.Source"/>
    public required string Source { get; init; }

    /// <inheritdoc cref="ImageUrl.IsSourceEncrypted"/>
    [JsonIgnore] public bool IsSourceEncrypted { get; init; }

    /// <inheritdoc cref="ImageUrl.ExpiresAt"/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc cref="ImageUrl.CacheBuster"/>
    public string? CacheBuster { get; init; }

    /// <inheritdoc cref="ImageUrl.IsPrivate"/>
    public bool IsPrivate { get; init; }

    /// <inheritdoc cref="ImageUrl.BypassesCache"/>
    public bool BypassesCache { get; init; }

    /// <summary>The tags that can be used to purge the result from the cache, or null.</summary>
    public IReadOnlyList<string>? CacheTags { get; init; }

    /// <summary>The metadata items to return.</summary>
    public InfoParts Parts { get; init; }

    /// <summary>The maximum number of palette colors, from 2 to 256, or 0 to omit the palette.</summary>
    public int PaletteMax { get; init; }

    /// <summary>
    /// The number of horizontal and vertical BlurHash components, each from 1 to 9, or 0 to omit the BlurHash.
    /// </summary>
    public (int X, int Y) Blurhash { get; init; }

    /// <summary>The zero-based page or frame to describe.</summary>
    public int Page { get; init; }

    /// <summary>The frame of a video to describe, or null for the default.</summary>
    public VideoStill? Still { get; init; }

    /// <summary>The checksums to compute for the source file: md5, sha1, sha256 or sha512.</summary>
    public IReadOnlyList<string> Hashes { get; init; } = [];

    /// <summary>The dialect's own response format, or null to return <see cref="Parts"/>.</summary>
    public IInfoReport? Report { get; init; }

    /// <inheritdoc cref="ImageUrl.IgnoredOptions"/>
    [JsonIgnore] public IReadOnlyList<string> IgnoredOptions { get; init; } = [];

    /// <summary>Returns the metadata request to send to a kernel.</summary>
    public InfoRequest ToRequest() => new(Parts, PaletteMax, Blurhash.X, Blurhash.Y, Page) { Still = Still };
}
