using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>Serializes seals, seal inputs and loss declarations deterministically.</summary>
internal static class SealSerializer
{
    private const int BytesMax = 64 * 1024 * 1024;

    public static byte[] Write(Seal seal) =>
        VersionedSerializer.Write(seal, BillingJson.Default.VersionedSeal);

    public static byte[] Write(SealInputs inputs) =>
        VersionedSerializer.Write(inputs, BillingJson.Default.VersionedSealInputs);

    public static byte[] Write(LostRecords lost) =>
        VersionedSerializer.Write(lost, BillingJson.Default.VersionedLostRecords);

    /// <summary>Reads a seal and its hash. Returns null if the object does not exist.</summary>
    /// <exception cref="InvalidDataException">The object is malformed or has an unsupported version.</exception>
    /// <exception cref="ObjectStoreException">The object store request failed.</exception>
    public static Task<(Seal Value, string Hash)?> ReadSealAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        VersionedSerializer.ReadAsync(store, key, BytesMax, BillingJson.Default.VersionedSeal, cancellationToken);

    public static Task<(SealInputs Value, string Hash)?> ReadInputsAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        VersionedSerializer.ReadAsync(store, key, BytesMax, BillingJson.Default.VersionedSealInputs, cancellationToken);

    public static Task<(LostRecords Value, string Hash)?> ReadLostAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        VersionedSerializer.ReadAsync(
            store, key, BytesMax, BillingJson.Default.VersionedLostRecords, cancellationToken);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(Versioned<Seal>), TypeInfoPropertyName = "VersionedSeal")]
[JsonSerializable(typeof(Versioned<SealInputs>), TypeInfoPropertyName = "VersionedSealInputs")]
[JsonSerializable(typeof(Versioned<LostRecords>), TypeInfoPropertyName = "VersionedLostRecords")]
internal sealed partial class BillingJson : JsonSerializerContext;
