using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Configuration;
using Millrace.Hosting;
using Millrace.Ledger.Dynamo;

namespace Millrace.Admin;

/// <summary>The command-line options that describe a region, and their conversion to a request body.</summary>
internal sealed class RegionOptions
{
    private const string StoreFormat = "http(s)://HOST/BUCKET, or s3://BUCKET for Amazon S3";
    private const string LedgerFormat = "http(s)://HOST[/TABLE], or dynamodb://TABLE for Amazon DynamoDB";

    private readonly Option<string?> _url = new("--url")
    {
        Description = "URL at which clients reach the region's edges.",
    };

    private readonly Option<string?> _store = new("--store")
    {
        Description = $"The region's object store, from which billing reads usage: {StoreFormat}.",
    };

    private readonly Option<string?> _storeRegion = new("--store-region")
    {
        Description = "AWS region of the object store, for example eu-west-1. Default: the region in its host name.",
    };

    private readonly Option<string?> _ledger = new("--ledger")
    {
        Description = $"The region's usage ledger: {LedgerFormat}.",
    };

    private readonly Option<string?> _ledgerRegion = new("--ledger-region")
    {
        Description = "AWS region of the usage ledger, for example eu-west-1. Default: the region in its host name.",
    };

    /// <param name="isNew">Whether the command creates a region, which requires a URL and a store.</param>
    public RegionOptions(bool isNew) => (_url.Required, _store.Required) = (isNew, isNew);

    public IReadOnlyList<Option> All => [_url, _store, _storeRegion, _ledger, _ledgerRegion];

    /// <summary>Builds a request body from the options and, for omitted options, from the current region.</summary>
    /// <exception cref="UsageException">An option has an invalid format.</exception>
    public JsonObject BuildBody(ParseResult parsed, JsonNode? current)
    {
        var store = parsed.GetValue(_store) is { } storeUrl ? ParseStore(storeUrl) : null;
        var ledger = parsed.GetValue(_ledger) is { } ledgerUrl ? ParseLedger(ledgerUrl) : null;
        return new JsonObject
        {
            ["url"] = parsed.GetValue(_url) ?? current?["url"]?.GetValue<string>(),
            ["store"] = Merge(store, current?["store"], parsed.GetValue(_storeRegion)),
            ["ledger"] = Merge(ledger, current?["ledger"], parsed.GetValue(_ledgerRegion)),
        };
    }

    private static JsonNode? Merge(JsonNode? given, JsonNode? current, string? signingRegion)
    {
        if ((given ?? current?.DeepClone()) is not { } merged)
            return signingRegion is null ? null : throw new UsageException("--ledger-region requires --ledger.");
        merged["signingRegion"] = signingRegion ?? FindRegion(given) ?? (string?)current?["signingRegion"];
        return merged;
    }

    private static string? FindRegion(JsonNode? store) =>
        (string?)store?["endpoint"] is { } endpoint ? AwsRegions.FromEndpoint(new(endpoint)) : null;

    private static JsonObject ParseStore(string text) => Split(text, "s3://") is (var endpoint, { Length: > 0 } bucket)
        ? new() { ["endpoint"] = endpoint, ["bucket"] = bucket, ["pathStyle"] = endpoint is not null }
        : throw new UsageException($"--store must be {StoreFormat}, without credentials.");

    private static JsonObject ParseLedger(string text) => Split(text, "dynamodb://") is var (endpoint, table)
        ? new() { ["endpoint"] = endpoint, ["table"] = table.Length > 0 ? table : new DynamoLedgerOptions().Table }
        : throw new UsageException($"--ledger must be {LedgerFormat}, without credentials.");

    // Returns null if the text is invalid. The management service validates the name.
    private static (string? Endpoint, string Name)? Split(string text, string amazonPrefix)
    {
        if (text.StartsWith(amazonPrefix, StringComparison.Ordinal)) return (null, text[amazonPrefix.Length..]);
        return Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
                ? (url.GetLeftPart(UriPartial.Authority), url.AbsolutePath.Trim('/'))
                : null;
    }
}
