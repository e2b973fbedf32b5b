using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// A picture as bytes of a file: SHA-256 of all that follows, length of the head, head as JSON, image.
/// </summary>
internal static class CacheFile
{
    private const int Begin = SHA256.HashSizeInBytes + sizeof(int);

    /// <summary>All before the image.</summary>
    public static byte[] SerializeHeader(UInt128 key, CacheEntry picture)
    {
        var image = picture.Image;
        var head = JsonSerializer.SerializeToUtf8Bytes(
            new CacheFileHeader(
                key, picture.Tag, image.Format, image.Width, image.Height, image.Frames, image.Source,
                picture.SourceBytes, picture.Source)
            {
                Tags = picture.Tags,
                IsDamaged = image.IsDamaged,
            },
            CacheFileJsonContext.Default.CacheFileHeader);
        var begin = new byte[Begin + head.Length];
        BinaryPrimitives.WriteInt32LittleEndian(begin.AsSpan(SHA256.HashSizeInBytes), head.Length);
        head.CopyTo(begin, Begin);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(begin.AsSpan(SHA256.HashSizeInBytes));
        hash.AppendData(image.Bytes.Span);
        hash.GetHashAndReset(begin);
        return begin;
    }

    /// <summary>Reads a picture.</summary>
    /// <param name="path">Its file.</param>
    /// <param name="stored">What is expected there.</param>
    /// <param name="release">Called once its bytes are given back; not where this throws.</param>
    /// <exception cref="InvalidDataException">It is damaged, or another.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static CacheEntry Read(string path, CacheFileInfo stored, Action release)
    {
        if (stored.Bytes > Array.MaxLength) throw Damaged();
        var length = (int)stored.Bytes;
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        CacheEntry? picture = null;
        try
        {
            using (var file = File.OpenHandle(path))
            {
                for (var read = 0; read < length;)
                {
                    var count = RandomAccess.Read(file, buffer.AsSpan(read, length - read), read);
                    if (count == 0) throw Damaged();
                    read += count;
                }
            }
            return picture = Read(buffer.AsMemory(0, length), stored.Key, () =>
            {
                ArrayPool<byte>.Shared.Return(buffer);
                release();
            });
        }
        finally
        {
            if (picture is null) ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Reads a picture that is in memory.</summary>
    /// <param name="file">All of it; becomes the picture's.</param>
    /// <param name="key">Of the picture that is expected.</param>
    /// <param name="release">Called once its bytes are given back; not where this throws.</param>
    /// <exception cref="InvalidDataException">It is damaged, or another.</exception>
    public static CacheEntry Read(ReadOnlyMemory<byte> file, UInt128 key, Action release)
    {
        var (head, begin) = Check(file.Span, key);
        var image = new ConvertedImage(
            file[begin..], head.Format, head.Width, head.Height, head.Frames, head.Found, release)
        {
            IsDamaged = head.IsDamaged,
        };
        return new(image, head.Tag, head.SourceBytes, head.Source) { Tags = head.Tags ?? [] };
    }

    private static (CacheFileHeader Head, int Begin) Check(ReadOnlySpan<byte> file, UInt128 key)
    {
        if (file.Length < Begin || !SHA256.HashData(file[SHA256.HashSizeInBytes..]).AsSpan()
            .SequenceEqual(file[..SHA256.HashSizeInBytes]))
        {
            throw Damaged();
        }
        var length = BinaryPrimitives.ReadInt32LittleEndian(file[SHA256.HashSizeInBytes..]);
        if (length < 0 || length > file.Length - Begin) throw Damaged();
        try
        {
            var head = JsonSerializer.Deserialize(
                file.Slice(Begin, length), CacheFileJsonContext.Default.CacheFileHeader);
            return head?.Key == key ? (head, Begin + length) : throw Damaged();
        }
        catch (JsonException exception)
        {
            // Whole, and of a release that wrote it otherwise.
            throw new InvalidDataException("The cache file has an incompatible format.", exception);
        }
    }

    private static InvalidDataException Damaged() => new("The cache file is corrupt.");
}

/// <summary>What stands before an image.</summary>
internal sealed record CacheFileHeader(
    UInt128 Key, string Tag, ImageFormat Format, int Width, int Height, int Frames, ImageHeader Found,
    long SourceBytes, KnownSource Source)
{
    /// <summary>As <see cref="CacheEntry.Tags"/>; null in files that have none.</summary>
    public IReadOnlyList<ulong>? Tags { get; init; }

    /// <summary>As <see cref="ConvertedImage.IsDamaged"/>; false in files of before.</summary>
    public bool IsDamaged { get; init; }
}

/// <summary>Its form. Formats stand by name, as their numbers may change.</summary>
[JsonSourceGenerationOptions(
    UseStringEnumConverter = true, IgnoreReadOnlyProperties = true, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CacheFileHeader))]
internal sealed partial class CacheFileJsonContext : JsonSerializerContext;
