using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>
/// Computes cache keys by serializing the whole request, so a new URL option is part of the key unless it is explicitly
/// excluded here.
/// </summary>
internal static class CacheKey
{
    [ThreadStatic] private static Scratch? ThreadScratch;

    public static UInt128 Compute(ImageRequest request)
    {
        var isBoundApplied = request.Url.Bound is not null && SizeBound.NeedsKernel(request.Url.Transform);

        // The version of an original is in the key, so its results are shared by all mounts and cache busters.
        var version = request.Original?.Stored.Version;

        // These properties affect only the response headers, revalidation and error handling.
        var url = request.Url with
        {
            FileName = null,
            IsAttachment = false,
            ExpiresAt = null,
            SourceStamp = null,
            FallbackSource = null,
            ErrorRedirect = null,
            DependsOnSettings = false,
            CacheBuster = version is null ? request.Url.CacheBuster : null,
            Bound = isBoundApplied ? request.Url.Bound : null,
        };
        var info = request.Info is null ? null : request.Info with { Path = default, ExpiresAt = null };
        var (buffer, writer, hash) = ThreadScratch ??= Scratch.Create();
        buffer.ResetWrittenCount();
        writer.Reset();
        var (tenant, sources) = (request.Owner.Caller.Tenant, request.Owner.Sources);
        var input = new CacheKeyInput(
            tenant, sources.IsServer, request.Accept, url, info, sources.Restriction?.Text, version, request.IsTrusted);
        if (version is not null) input = input with { IsServer = false, AllowedSources = null, IsTrusted = false };
        JsonSerializer.Serialize(writer, input, CacheKeyJsonContext.Default.CacheKeyInput);
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        hash.AppendData(buffer.WrittenSpan);
        hash.GetHashAndReset(digest);
        return BinaryPrimitives.ReadUInt128BigEndian(digest);
    }

    // Many cache hits compute a key, so each thread reuses these objects.
    private sealed record Scratch(ArrayBufferWriter<byte> Buffer, Utf8JsonWriter Writer, IncrementalHash Hash)
    {
        public static Scratch Create()
        {
            var buffer = new ArrayBufferWriter<byte>();
            return new(buffer, new Utf8JsonWriter(buffer), IncrementalHash.CreateHash(HashAlgorithmName.SHA256));
        }
    }
}

/// <param name="AllowedSources">The sources of the dialect, which decide whether a redirect is followed.</param>
/// <param name="Original">The version of the source if it is a stored original.</param>
/// <param name="IsTrusted">Whether the source may have a private address that other requests cannot reach.</param>
internal sealed record CacheKeyInput(
    string Tenant, bool IsServer, string Accept, ImageUrl Url, InfoUrl? Info, string? AllowedSources, Guid? Original,
    bool IsTrusted);

/// <summary>Writes an object as its text, which must contain all of its values.</summary>
internal sealed class TextConverter<T> : JsonConverter<T>
    where T : class
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("Cache keys are never deserialized.");

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

[JsonSourceGenerationOptions(
    UseStringEnumConverter = true, IncludeFields = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    Converters =
    [
        typeof(TextConverter<Transform>), typeof(TextConverter<ISourceLayout>), typeof(TextConverter<IInfoReport>),
    ])]
[JsonSerializable(typeof(CacheKeyInput))]
internal sealed partial class CacheKeyJsonContext : JsonSerializerContext;
