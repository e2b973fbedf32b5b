using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Identity;
using Millrace.Primitives;

namespace Millrace.Core.Purges;

/// <summary>
/// The HTTP protocol of the purge feed: <c>GET <see cref="Path"/>?after=N&amp;waitMs=N</c> returns one page. The
/// credential and the other parameters are those of <see cref="IdentityProtocol"/>.
/// </summary>
public static class PurgeProtocol
{
    public const string Path = "/feed/v1/purges";

    /// <summary>Builds the path and query string of a request.</summary>
    public static string BuildUrl(IdentityReader reader, long after, TimeSpan wait) =>
        Path + IdentityProtocol.BuildQuery(reader) + string.Create(
            CultureInfo.InvariantCulture,
            $"&{IdentityProtocol.After}={after}&{IdentityProtocol.WaitMs}={(long)wait.TotalMilliseconds}");

    public static byte[] Write(PurgePage page) => JsonSerializer.SerializeToUtf8Bytes(
        new PurgePageDto([.. page.Purges.Select(ToDto)], page.HasMore), PurgeJson.Default.PurgePageDto);

    /// <summary>Parses a page. Never throws.</summary>
    /// <param name="after">The position that was requested.</param>
    public static Result<PurgePage, string> Read(ReadOnlySpan<byte> text, long after)
    {
        try
        {
            return JsonSerializer.Deserialize(text, PurgeJson.Default.PurgePageDto) is { } page
                ? ToPage(page, after)
                : "The document is null.";
        }
        catch (JsonException exception)
        {
            return $"The JSON is invalid at {exception.Path} (byte {exception.BytePositionInLine}).";
        }
    }

    private static PurgeDto ToDto(CachePurge purge) =>
        new(purge.Position, purge.At, purge.Scope?.ToString(), purge.IsLocal);

    private static Result<PurgePage, string> ToPage(PurgePageDto page, long after)
    {
        var purges = new List<CachePurge>(page.Purges.Count);
        foreach (var purge in page.Purges)
        {
            if (purge is null || purge.Position <= after) return "The purges are not in ascending order.";
            var scope = purge.Scope is null ? null : PurgeScope.Parse(purge.Scope);
            if (scope is null && purge.Scope is not null) return "A purge has an invalid 'scope' field.";
            purges.Add(new(purge.Position, purge.At, scope, purge.IsLocal));
            after = purge.Position;
        }
        return new PurgePage(purges, page.HasMore && purges.Count > 0);
    }
}

internal sealed record PurgePageDto(IReadOnlyList<PurgeDto?> Purges, bool HasMore);

internal sealed record PurgeDto(long Position, DateTimeOffset At, string? Scope, bool IsLocal = false);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PurgePageDto))]
internal sealed partial class PurgeJson : JsonSerializerContext;
