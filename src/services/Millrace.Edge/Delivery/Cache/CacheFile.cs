using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// The stored form of a cache entry: the SHA-256 hash of the rest, the header length, a JSON header, and the image.
/// </summary>
internal static class CacheFile
{
    private const int HeaderOffset = SHA256.HashSizeInBytes + sizeof(int);

    /// <summary>Returns the bytes that precede the image.</summary>
    public static byte[] SerializeHeader(CacheLease lease, CacheEntry entry)
    {
        var image = entry.Image;
        var head = JsonSerializer.SerializeToUtf8Bytes(
            new CacheFileHeader(
                lease.Key, entry.ETag, image.Format, image.Width, image.Height, image.Frames, image.Source,
                entry.SourceBytes, entry.Source)
            {
                Build = entry.Build,
                IsDamaged = image.IsDamaged,
                Warnings = image.Warnings.ToText(),
                PurgePosition = lease.PurgePosition,
            },
            CacheFileJsonContext.Default.CacheFileHeader);
        var begin = new byte[HeaderOffset + head.Length];
        BinaryPrimitives.WriteInt32LittleEndian(begin.AsSpan(SHA256.HashSizeInBytes), head.Length);
        head.CopyTo(begin, HeaderOffset);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(begin.AsSpan(SHA256.HashSizeInBytes));
        hash.AppendData(image.Bytes.Span);
        hash.GetHashAndReset(begin);
        return begin;
    }

    /// <summary>Reads an entry from a file.</summary>
    /// <param name="loaded">Called when the disk has delivered the bytes, before they are parsed.</param>
    /// <param name="release">Called when the entry is disposed. Not called if this method throws.</param>
    /// <exception cref="InvalidDataException">The data is corrupt or has a different key.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static CacheEntry Read(string path, CacheFileInfo stored, Action loaded, Action release)
    {
        if (stored.Bytes > Array.MaxLength) throw Corrupt();
        var length = (int)stored.Bytes;
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        CacheEntry? entry = null;
        try
        {
            using (var file = File.OpenHandle(path))
            {
                for (var read = 0; read < length;)
                {
                    var count = RandomAccess.Read(file, buffer.AsSpan(read, length - read), read);
                    if (count == 0) throw Corrupt();
                    read += count;
                }
            }
            loaded();
            return entry = Read(buffer.AsMemory(0, length), stored.Key, () =>
            {
                ArrayPool<byte>.Shared.Return(buffer);
                release();
            });
        }
        finally
        {
            if (entry is null) ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Parses an entry, which then references <paramref name="file"/>.</summary>
    /// <param name="release">Called when the entry is disposed. Not called if this method throws.</param>
    /// <exception cref="InvalidDataException">The data is corrupt or has a different key.</exception>
    public static CacheEntry Read(ReadOnlyMemory<byte> file, UInt128 key, Action release)
    {
        var (head, begin) = Check(file.Span, key);
        var image = new ConvertedImage(
            file[begin..], head.Format, head.Width, head.Height, head.Frames, head.Found, release)
        {
            IsDamaged = head.IsDamaged,
            Warnings = WarningCodes.Parse(head.Warnings),
        };
        return new(image, head.Tag, head.SourceBytes, head.Source, head.Build) { PurgePosition = head.PurgePosition };
    }

    private static (CacheFileHeader Head, int ImageOffset) Check(ReadOnlySpan<byte> file, UInt128 key)
    {
        if (file.Length < HeaderOffset || !SHA256.HashData(file[SHA256.HashSizeInBytes..]).AsSpan()
            .SequenceEqual(file[..SHA256.HashSizeInBytes]))
        {
            throw Corrupt();
        }
        var length = BinaryPrimitives.ReadInt32LittleEndian(file[SHA256.HashSizeInBytes..]);
        if (length < 0 || length > file.Length - HeaderOffset) throw Corrupt();
        try
        {
            var head = JsonSerializer.Deserialize(
                file.Slice(HeaderOffset, length), CacheFileJsonContext.Default.CacheFileHeader);
            return head?.Key == key ? (head, HeaderOffset + length) : throw Corrupt();
        }
        catch (JsonException exception)
        {
            // The checksum is correct, so another release wrote the file.
            throw new InvalidDataException("The cache file has an incompatible format.", exception);
        }
    }

    private static InvalidDataException Corrupt() => new("The cache file is corrupt.");
}

/// <summary>The JSON header of a cache file. The property names are part of the stored format.</summary>
internal sealed record CacheFileHeader(
    UInt128 Key, string Tag, ImageFormat Format, int Width, int Height, int Frames, ImageHeader Found,
    long SourceBytes, KnownSource Source)
{
    /// <summary>
    /// The build that made the result. Release 0.2 stored none, and labeled sources in a way that a purge can miss. Its
    /// entries are therefore unreadable, and are replaced.
    /// </summary>
    public required string Build { get; init; }

    /// <inheritdoc cref="ConvertedImage.IsDamaged"/>
    public bool IsDamaged { get; init; }

    /// <summary>The result of <see cref="WarningCodes.ToText"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warnings { get; init; }

    /// <inheritdoc cref="CacheLease.PurgePosition"/>
    public long PurgePosition { get; init; }
}

/// <summary>Serializes formats by name, because their numeric values can change.</summary>
[JsonSourceGenerationOptions(
    UseStringEnumConverter = true, IgnoreReadOnlyProperties = true, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CacheFileHeader))]
internal sealed partial class CacheFileJsonContext : JsonSerializerContext;
