using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Core.Webhooks;

/// <summary>
/// Serializes the webhook state in the object store as JSON. Versioning works as in <see cref="Jobs.JobSerializer"/>.
/// </summary>
public static class WebhookSerializer
{
    /// <summary>The format version that this build reads and writes.</summary>
    public const int Version = 1;

    /// <summary>Maximum size of a serialized object that is read, in bytes.</summary>
    public const int BytesMax = 64 * 1024;

    public static byte[] Write(WebhookDelivery delivery) =>
        Write(delivery, WebhookJson.Default.VersionedWebhookDelivery);

    public static byte[] Write(WebhookDue due) => Write(due, WebhookJson.Default.VersionedWebhookDue);

    public static byte[] Write(EndpointState state) => Write(state, WebhookJson.Default.VersionedEndpointState);

    /// <summary>Deserializes a delivery. Returns null if the data is invalid; never throws.</summary>
    public static WebhookDelivery? ReadDelivery(ReadOnlySpan<byte> text) =>
        Read(text, WebhookJson.Default.VersionedWebhookDelivery);

    /// <summary>Deserializes a scheduled attempt. Returns null if the data is invalid; never throws.</summary>
    public static WebhookDue? ReadDue(ReadOnlySpan<byte> text) => Read(text, WebhookJson.Default.VersionedWebhookDue);

    /// <summary>Deserializes an endpoint state. Returns null if the data is invalid; never throws.</summary>
    public static EndpointState? ReadState(ReadOnlySpan<byte> text) =>
        Read(text, WebhookJson.Default.VersionedEndpointState);

    private static byte[] Write<T>(T value, JsonTypeInfo<Versioned<T>> type)
        where T : class => JsonSerializer.SerializeToUtf8Bytes(new Versioned<T>(Version, value), type);

    private static T? Read<T>(ReadOnlySpan<byte> text, JsonTypeInfo<Versioned<T>> type)
        where T : class
    {
        if (text.Length > BytesMax) return null;
        try
        {
            var read = JsonSerializer.Deserialize(text, type);
            return read?.V == Version ? read.Value : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A stored value with its format version.</summary>
internal sealed record Versioned<T>(int V, T? Value)
    where T : class;

/// <summary>Source-generated JSON serialization. Objects with missing required properties are rejected.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Versioned<WebhookDelivery>))]
[JsonSerializable(typeof(Versioned<WebhookDue>))]
[JsonSerializable(typeof(Versioned<EndpointState>))]
internal sealed partial class WebhookJson : JsonSerializerContext;
