using System.ComponentModel;
using System.Text.Json.Serialization;
using Millrace.Management.Regions;

namespace Millrace.Management.RegionApi;

/// <summary>The request body for replacing a region's editable properties.</summary>
internal record RegionPut
{
    [Description("URL at which clients reach the region's edges.")]
    public required Uri Url { get; init; }

    [Description("The S3 bucket that contains the region's raw usage.")]
    public required RegionStoreForm Store { get; init; }

    [Description("The DynamoDB table that contains the region's usage ledger. Optional.")]
    public RegionLedgerForm? Ledger { get; init; }

    public RegionSettings ToSettings() => new(
        Url, new RegionStore(Store.Endpoint, Store.Bucket, Store.SigningRegion, Store.PathStyle),
        Ledger is null ? null : new RegionLedger(Ledger.Endpoint, Ledger.Table, Ledger.SigningRegion));
}

/// <summary>The request body for creating a region.</summary>
internal record RegionBody : RegionPut
{
    [Description("The value of Metering:Region in the region's processes: 1 to 32 characters from a-z, 0-9 and '-'.")]
    [JsonPropertyOrder(-1)]
    public required string Name { get; init; }
}

/// <summary>A region in a response.</summary>
internal sealed record RegionForm : RegionBody
{
    [Description("Number of edges in the region that have read the feed recently.")]
    public required int LiveEdges { get; init; }

    [Description("Creation time.")]
    public required DateTimeOffset CreatedAt { get; init; }

    [Description("Removal time. Omitted if the region is active.")]
    public DateTimeOffset? RemovedAt { get; init; }

    [Description("The feed credential. Included only when it is created or rotated, and cannot be retrieved again.")]
    public string? Credential { get; init; }

    [Description("Expiration time of the credential that the last rotation replaced. Omitted if there is none.")]
    public DateTimeOffset? PreviousCredentialExpiresAt { get; init; }

    public static RegionForm From(RegionRecord region, IReadOnlyDictionary<string, int> liveEdges) => new()
    {
        Name = region.Name,
        Url = region.PublicUrl,
        Store = new RegionStoreForm
        {
            Endpoint = region.Store.Endpoint,
            Bucket = region.Store.Bucket,
            SigningRegion = region.Store.SigningRegion,
            PathStyle = region.Store.UsesPathStyle,
        },
        Ledger = region.Ledger is { } ledger
            ? new() { Endpoint = ledger.Endpoint, Table = ledger.Table, SigningRegion = ledger.SigningRegion }
            : null,
        LiveEdges = liveEdges.GetValueOrDefault(region.Name),
        CreatedAt = region.CreatedAt,
        RemovedAt = region.RemovedAt,
        PreviousCredentialExpiresAt = region.PreviousCredentialExpiresAt,
    };
}

/// <summary>The location of a region's usage store.</summary>
internal sealed record RegionStoreForm
{
    [Description("URL of the S3 API, without credentials. Omit for Amazon S3.")]
    public Uri? Endpoint { get; init; }

    [Description("Bucket name.")]
    public required string Bucket { get; init; }

    [Description("AWS region for request signatures, for example eu-west-1. Optional.")]
    public string? SigningRegion { get; init; }

    [Description("Whether requests name the bucket in the path instead of the host name. Default: false.")]
    public bool PathStyle { get; init; }
}

/// <summary>The location of a region's usage ledger.</summary>
internal sealed record RegionLedgerForm
{
    [Description("URL of the DynamoDB API, without credentials. Omit for Amazon DynamoDB.")]
    public Uri? Endpoint { get; init; }

    [Description("Table name.")]
    public required string Table { get; init; }

    [Description("AWS region for request signatures, for example eu-west-1. Optional.")]
    public string? SigningRegion { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(RegionPut))]
[JsonSerializable(typeof(RegionBody))]
[JsonSerializable(typeof(RegionForm))]
[JsonSerializable(typeof(Page<RegionForm>))]
internal sealed partial class RegionJson : JsonSerializerContext;
