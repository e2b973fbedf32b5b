using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Millrace.Imaging.Privacy;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Http.Uploads;

/// <summary>
/// The source image and optional watermark of one request. Disposing the instance returns the buffers to the pool.
/// </summary>
internal sealed class Upload : IDisposable
{
    private readonly HashedBuffer _source;
    private readonly HashedBuffer? _watermark;
    private byte[]? _attachedWatermark;

    /// <summary>Takes ownership of both buffers.</summary>
    public Upload(HashedBuffer source, HashedBuffer? watermark)
    {
        _source = source;
        _watermark = watermark;
        SourceHash = source.Hash();
        WatermarkHash = watermark?.Hash();
    }

    /// <summary>The source image data.</summary>
    public ReadOnlyMemory<byte> Source => _source.Bytes;

    /// <summary>The SHA-256 hash of <see cref="Source"/>.</summary>
    public byte[] SourceHash { get; private set; }

    /// <summary>The focal point of the stored original that the source was read from, or null.</summary>
    public FocalPoint? FocalPoint { get; set; }

    /// <summary>The watermark image data, or an empty buffer if there is no watermark.</summary>
    public ReadOnlyMemory<byte> Watermark => _attachedWatermark ?? _watermark?.Bytes ?? default;

    /// <summary>The SHA-256 hash of <see cref="Watermark"/>, or null if there is no watermark.</summary>
    public byte[]? WatermarkHash { get; private set; }

    /// <summary>Attaches watermark images that were loaded separately, without taking ownership of them.</summary>
    public void AttachWatermark(byte[] bytes, byte[] hash) => (_attachedWatermark, WatermarkHash) = (bytes, hash);

    /// <summary>Overwrites the location in the source image's metadata, and updates the hash.</summary>
    public void RemoveLocation()
    {
        LocationEraser.Erase(MemoryMarshal.AsMemory(Source).Span);
        SourceHash = SHA256.HashData(Source.Span);
    }

    /// <summary>Overwrites the metadata that a conversion would remove. The hash remains that of the source.</summary>
    public void RemoveMetadata(MetadataPolicy policy) =>
        MetadataEraser.Erase(MemoryMarshal.AsMemory(Source).Span, policy);

    /// <summary>
    /// Leaves the buffers to the garbage collector instead of the pool, because a canceled conversion may still be
    /// reading them.
    /// </summary>
    public void Abandon()
    {
        _source.Abandon();
        _watermark?.Abandon();
    }

    public void Dispose()
    {
        _source.Dispose();
        _watermark?.Dispose();
    }
}
