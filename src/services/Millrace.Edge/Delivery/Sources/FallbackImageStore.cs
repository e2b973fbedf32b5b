using System.Security.Cryptography;
using Millrace.Core.Objects;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Provides a fallback image from the settings as a source, so that it is converted and cached like any other image.
/// </summary>
/// <param name="image">The encoded image, or an empty array if none is configured.</param>
internal sealed class FallbackImageStore(byte[] image) : ISourceStore
{
    /// <summary>The source URL of the image.</summary>
    public const string Source = "fallback://server/" + Name;

    private const string Name = "image";

    private readonly string _version = Convert.ToHexStringLower(SHA256.HashData(image));

    public string Scheme { get; } = Source[..^Name.Length];

    public Task<SourceFile?> OpenAsync(
        string path, string within, string? knownVersion, CancellationToken cancellationToken) => Task.FromResult(
        image.Length == 0 || path != Name
            ? null
            : new SourceFile(new MemoryStream(image, writable: false), image.Length, _version, modifiedAt: null));

    public bool IsUnchanged(string path, string version) => version == _version;
}
