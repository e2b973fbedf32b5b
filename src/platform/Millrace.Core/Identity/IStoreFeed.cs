using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Primitives;

namespace Millrace.Core.Identity;

/// <summary>
/// The IDs of a region's buckets, which the management service records. Methods throw
/// <see cref="IdentityFeedException"/> if the management service is unreachable. Thread-safe.
/// </summary>
public interface IStoreFeed
{
    /// <summary>
    /// Returns the IDs for the reader's region by their <see cref="StoreKinds">kind</see>. A bucket that has never been
    /// recorded has no entry, and one that an operator has accepted has <see cref="StoreProtocol.Accepted"/>.
    /// </summary>
    ValueTask<IReadOnlyDictionary<string, string>> ReadAsync(
        IdentityReader reader, CancellationToken cancellationToken);

    /// <summary>Records an ID unless the bucket already has one, and returns the region's IDs.</summary>
    ValueTask<IReadOnlyDictionary<string, string>> OfferAsync(
        IdentityReader reader, string kind, string id, CancellationToken cancellationToken);
}

/// <summary>The buckets of a region. The values are stored.</summary>
public static class StoreKinds
{
    /// <summary>The region's own object store.</summary>
    public const string Objects = "objects";

    /// <summary>The bucket of <c>Storage:Originals</c>, which regions can share.</summary>
    public const string Originals = "originals";
}

/// <summary>
/// The HTTP protocol of <see cref="IStoreFeed"/>: <c>GET</c> reads, and <c>POST</c> offers the ID in its query. Both
/// respond with a JSON object. The credential and the other parameters are those of <see cref="IdentityProtocol"/>.
/// </summary>
public static class StoreProtocol
{
    public const string Path = "/feed/v1/stores";
    public const string Kind = "kind";
    public const string Id = "id";

    /// <summary>Takes the place of an ID until an edge has recorded the bucket as it is.</summary>
    public const string Accepted = "";

    public static string BuildOfferUrl(IdentityReader reader, string kind, string id) =>
        $"{Path}{IdentityProtocol.BuildQuery(reader)}&{Kind}={kind}&{Id}={Uri.EscapeDataString(id)}";

    public static byte[] Write(IReadOnlyDictionary<string, string> ids) =>
        JsonSerializer.SerializeToUtf8Bytes(ids.ToDictionary(), StoreIdJson.Default.DictionaryStringString);

    /// <summary>Parses a response. Never throws.</summary>
    public static Result<Dictionary<string, string>, string> Read(ReadOnlySpan<byte> text)
    {
        const string invalid = "The response is not an object with store IDs.";
        try
        {
            var ids = JsonSerializer.Deserialize(text, StoreIdJson.Default.DictionaryStringString);
            return ids?.Values.All(id => id == Accepted || IdentityNames.IsValid(id)) == true ? ids : invalid;
        }
        catch (JsonException)
        {
            return invalid;
        }
    }
}

[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class StoreIdJson : JsonSerializerContext;
