using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Billing.Periods;

/// <summary>Serializes a month's billing inputs, closing record and invoices deterministically.</summary>
internal static class PeriodSerializer
{
    private const int BytesMax = 1024 * 1024 * 1024;

    public static byte[] Write(PeriodFreeze freeze) =>
        VersionedSerializer.Write(freeze, PeriodJson.Default.StoredFreeze);

    public static byte[] Write(PeriodClose close) =>
        VersionedSerializer.Write(close, PeriodJson.Default.StoredClose);

    public static byte[] Write(Invoice invoice) =>
        VersionedSerializer.Write(invoice, PeriodJson.Default.StoredInvoice);

    /// <summary>Reads a month's frozen inputs. Returns null if the month has not been frozen.</summary>
    /// <exception cref="InvalidDataException">The object is malformed or has an unsupported version.</exception>
    /// <exception cref="ObjectStoreException">The object store request failed.</exception>
    public static Task<(PeriodFreeze Value, string Hash)?> ReadFreezeAsync(
        IObjectStore store, Period period, CancellationToken cancellationToken) =>
        VersionedSerializer.ReadAsync(
            store, BillingKeys.Freeze(period), BytesMax, PeriodJson.Default.StoredFreeze, cancellationToken);

    /// <summary>Reads a month's closing record. Returns null if the month has not been billed.</summary>
    /// <exception cref="InvalidDataException">The object is malformed or has an unsupported version.</exception>
    /// <exception cref="ObjectStoreException">The object store request failed.</exception>
    public static Task<(PeriodClose Value, string Hash)?> ReadCloseAsync(
        IObjectStore store, Period period, CancellationToken cancellationToken) =>
        VersionedSerializer.ReadAsync(
            store, BillingKeys.Close(period), BytesMax, PeriodJson.Default.StoredClose, cancellationToken);
}

/// <summary>Serializes integers of arbitrary size as JSON numbers.</summary>
internal sealed class BigIntegerConverter : JsonConverter<BigInteger>
{
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var number = JsonDocument.ParseValue(ref reader);
        return BigInteger.TryParse(
            number.RootElement.GetRawText(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new JsonException("The value is not an integer.");
    }

    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WriteRawValue(value.ToString(CultureInfo.InvariantCulture));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    Converters = [typeof(BigIntegerConverter)])]
[JsonSerializable(typeof(Versioned<PeriodFreeze>), TypeInfoPropertyName = "StoredFreeze")]
[JsonSerializable(typeof(Versioned<PeriodClose>), TypeInfoPropertyName = "StoredClose")]
[JsonSerializable(typeof(Versioned<Invoice>), TypeInfoPropertyName = "StoredInvoice")]
internal sealed partial class PeriodJson : JsonSerializerContext;
