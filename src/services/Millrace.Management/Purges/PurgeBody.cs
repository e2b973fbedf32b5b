using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Millrace.Management.Purges;

/// <summary>The request body of a purge. An empty object selects all of the tenant's images.</summary>
internal sealed record PurgeBody
{
    [Description("Purge only images generated from this source URL. Omit for all sources.")]
    public string? Source { get; init; }

    [Description("Purge only images with this cache tag. Omit to purge images regardless of their tags.")]
    public string? Tag { get; init; }
}

/// <summary>An accepted purge.</summary>
internal sealed record PurgeForm
{
    [Description("Purge ID. The audit log lists the purge under the subject purge/ID.")]
    public required string Id { get; init; }

    [Description("ID of the tenant whose images are purged.")]
    public required string Tenant { get; init; }

    [Description("Time at which the purge was accepted.")]
    public required DateTimeOffset CreatedAt { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(PurgeBody))]
[JsonSerializable(typeof(PurgeForm))]
internal sealed partial class PurgeJson : JsonSerializerContext;
