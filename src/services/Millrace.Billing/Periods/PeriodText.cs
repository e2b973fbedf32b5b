using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Billing.Periods;

/// <summary>Text of what a month is billed from and ends with: equal values have equal bytes.</summary>
internal static class PeriodText
{
    private const int BytesMax = 1024 * 1024 * 1024;

    public static byte[] Write(Freeze freeze) =>
        VersionedText.Write(freeze, PeriodJson.Default.StoredFreeze);

    public static byte[] Write(Close close) =>
        VersionedText.Write(close, PeriodJson.Default.StoredClose);

    public static byte[] Write(Invoice invoice) =>
        VersionedText.Write(invoice, PeriodJson.Default.StoredInvoice);

    /// <summary>Reads what a month is billed from; null when that is not frozen.</summary>
    /// <exception cref="InvalidDataException">It is not of its form.</exception>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    public static Task<(Freeze Value, string Hash)?> ReadFreezeAsync(
        IObjectStore store, Period period, CancellationToken cancellationToken) =>
        VersionedText.ReadAsync(
            store, BillingKeys.Freeze(period), BytesMax, PeriodJson.Default.StoredFreeze, cancellationToken);

    /// <summary>Reads a month's end; null when it is not billed.</summary>
    /// <exception cref="InvalidDataException">It is not of its form.</exception>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    public static Task<(Close Value, string Hash)?> ReadCloseAsync(
        IObjectStore store, Period period, CancellationToken cancellationToken) =>
        VersionedText.ReadAsync(
            store, BillingKeys.Close(period), BytesMax, PeriodJson.Default.StoredClose, cancellationToken);
}

/// <summary>Whole numbers of any length, as JSON's numbers.</summary>
internal sealed class BigIntegerConverter : JsonConverter<BigInteger>
{
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var number = JsonDocument.ParseValue(ref reader);
        return BigInteger.TryParse(
            number.RootElement.GetRawText(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new JsonException("It is no whole number.");
    }

    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WriteRawValue(value.ToString(CultureInfo.InvariantCulture));
}

/// <summary>Source-generated reading and writing.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    Converters = [typeof(BigIntegerConverter)])]
[JsonSerializable(typeof(Versioned<Freeze>), TypeInfoPropertyName = "StoredFreeze")]
[JsonSerializable(typeof(Versioned<Close>), TypeInfoPropertyName = "StoredClose")]
[JsonSerializable(typeof(Versioned<Invoice>), TypeInfoPropertyName = "StoredInvoice")]
internal sealed partial class PeriodJson : JsonSerializerContext;
