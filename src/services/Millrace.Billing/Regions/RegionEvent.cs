using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Billing.Regions;

/// <summary>An entry in the history that billing stores for each region.</summary>
internal sealed record RegionEvent
{
    public required string Region { get; init; }

    public required RegionEventKind Kind { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>The name of the region's store in the seal log. Null for a loss.</summary>
    public string? Source { get; init; }

    /// <summary>The operator's declaration. Null unless the event is a loss.</summary>
    public RegionLoss? Loss { get; init; }
}

/// <summary>The types of <see cref="RegionEvent"/>. The names are part of the stored format.</summary>
internal enum RegionEventKind
{
    /// <summary>Billing found a checkpoint in the region's store for the first time.</summary>
    Joined,

    /// <summary>An operator declared the region lost.</summary>
    Lost,

    /// <summary>A lost region delivered usage again.</summary>
    Returned,

    /// <summary>The usage that the region's store contained when the region joined has been sealed.</summary>
    BacklogSealed,
}

/// <summary>An operator's declaration that a region's unsealed usage is lost.</summary>
/// <param name="From">The first hour that was not sealed at the time of the declaration.</param>
internal sealed record RegionLoss(string Region, DateTimeOffset From, string Reason, string Operator);

/// <summary>Serializes region histories and store claims deterministically.</summary>
internal static class RegionSerializer
{
    private const int BytesMax = 1024 * 1024;

    public static byte[] Write(RegionEvent entry) => VersionedSerializer.Write(entry, RegionJson.Default.StoredEvent);

    public static byte[] Write(StoreClaim claim) => VersionedSerializer.Write(claim, RegionJson.Default.StoredClaim);

    public static async Task<RegionEvent?> ReadEventAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        (await VersionedSerializer.ReadAsync(
            store, key, BytesMax, RegionJson.Default.StoredEvent, cancellationToken))?.Value;

    public static async Task<StoreClaim?> ReadClaimAsync(IObjectStore store, CancellationToken cancellationToken) =>
        (await VersionedSerializer.ReadAsync(
            store, BillingKeys.Claim, BytesMax, RegionJson.Default.StoredClaim, cancellationToken))?.Value;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(Versioned<RegionEvent>), TypeInfoPropertyName = "StoredEvent")]
[JsonSerializable(typeof(Versioned<StoreClaim>), TypeInfoPropertyName = "StoredClaim")]
internal sealed partial class RegionJson : JsonSerializerContext;
