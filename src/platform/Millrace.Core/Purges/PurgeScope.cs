using System.Globalization;

namespace Millrace.Core.Purges;

/// <summary>
/// Selects cached images of one tenant. It contains only hashes, because a source URL can contain credentials.
/// </summary>
/// <param name="Sources">
/// The hash of the source, or an empty list to select all sources. A purge that release 0.6 stored can have several.
/// </param>
/// <param name="Tag">The hash of the tag, or null to select images regardless of their tags.</param>
public sealed record PurgeScope(ulong Tenant, IReadOnlyList<ulong> Sources, ulong? Tag)
{
    private const int HashDigits = 16;

    public static PurgeScope Create(string tenant, string? source, string? tag) => new(
        PurgeHashes.HashTenant(tenant),
        source is null ? [] : [PurgeHashes.HashSource(tenant, PurgeHashes.Normalize(source))],
        tag is null ? null : PurgeHashes.HashTag(tenant, tag));

    /// <summary>Parses the result of <see cref="ToString"/>. Returns null if the text is invalid.</summary>
    public static PurgeScope? Parse(string text)
    {
        if (text.Split('/') is not [var tenant, var tag, .. var sources]) return null;
        if (!IsHash(tenant) || !sources.All(IsHash)) return null;
        var hasTag = tag.Length > 0;
        if (hasTag && !IsHash(tag)) return null;
        return new(ParseHash(tenant), [.. sources.Select(ParseHash)], hasTag ? ParseHash(tag) : null);
    }

    /// <summary>Returns <c>TENANT/TAG/SOURCE/SOURCE…</c> in hexadecimal. The tag can be empty.</summary>
    public override string ToString() =>
        $"{Format(Tenant)}/{(Tag is { } tag ? Format(tag) : "")}"
        + string.Concat(Sources.Select(source => "/" + Format(source)));

    private static bool IsHash(string text) => text.Length == HashDigits && text.All(char.IsAsciiHexDigitLower);

    private static ulong ParseHash(string text) =>
        ulong.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static string Format(ulong hash) => hash.ToString("x16", CultureInfo.InvariantCulture);
}
