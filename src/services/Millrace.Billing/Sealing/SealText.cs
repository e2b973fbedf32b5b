using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>Text of what seals are: equal values have equal bytes.</summary>
internal static class SealText
{
    private const int BytesMax = 64 * 1024 * 1024;

    public static byte[] Write(Seal seal) =>
        VersionedText.Write(seal, BillingJson.Default.VersionedSeal);

    public static byte[] Write(SealInputs inputs) =>
        VersionedText.Write(inputs, BillingJson.Default.VersionedSealInputs);

    public static byte[] Write(LostRecords lost) =>
        VersionedText.Write(lost, BillingJson.Default.VersionedLostRecords);

    /// <summary>Reads an object; null when there is none.</summary>
    /// <exception cref="InvalidDataException">It is not of its form.</exception>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    public static Task<(Seal Value, string Hash)?> ReadSealAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        VersionedText.ReadAsync(store, key, BytesMax, BillingJson.Default.VersionedSeal, cancellationToken);

    public static Task<(SealInputs Value, string Hash)?> ReadInputsAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        VersionedText.ReadAsync(store, key, BytesMax, BillingJson.Default.VersionedSealInputs, cancellationToken);

    public static Task<(LostRecords Value, string Hash)?> ReadLostAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        VersionedText.ReadAsync(store, key, BytesMax, BillingJson.Default.VersionedLostRecords, cancellationToken);
}

/// <summary>Source-generated reading and writing.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(Versioned<Seal>), TypeInfoPropertyName = "VersionedSeal")]
[JsonSerializable(typeof(Versioned<SealInputs>), TypeInfoPropertyName = "VersionedSealInputs")]
[JsonSerializable(typeof(Versioned<LostRecords>), TypeInfoPropertyName = "VersionedLostRecords")]
internal sealed partial class BillingJson : JsonSerializerContext;
