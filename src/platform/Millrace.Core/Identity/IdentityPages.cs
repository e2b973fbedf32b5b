using Millrace.Imaging.Dialects;

namespace Millrace.Core.Identity;

/// <summary>Splits pages so that each fits the size limit of <see cref="IdentitySerializer"/>.</summary>
public static class IdentityPages
{
    /// <summary>The maximum number of entries in a serialized page.</summary>
    public const int EntriesMax = 1_000;

    /// <summary>
    /// The maximum number of characters of names and transforms in a page. Even if every character is escaped to six
    /// bytes, the page stays below <see cref="IdentitySerializer.BytesMax"/>. An entry that exceeds this limit gets its
    /// own page.
    /// </summary>
    public const int CharactersMax = 2 << 20;

    private const int BaseCharactersPerEntry = 512;

    /// <summary>
    /// Splits a page into smaller pages in ascending revision order. Each page reports the revision up to which it is
    /// complete. On all but the last page, <see cref="IdentityPage.Head"/> indicates that more entries follow.
    /// </summary>
    public static IEnumerable<IdentityPage> Split(IdentityPage page)
    {
        var from = 0;
        for (var end = FindPageEnd(page.Entries, from); end < page.Entries.Count; end = FindPageEnd(page.Entries, from))
        {
            yield return page with
            {
                Entries = Slice(page.Entries, from, end),
                // Entries with the same revision can continue on the next page, so that revision is not complete yet.
                Reaches = Math.Min(page.Reaches, page.Entries[end].Revision - 1),
                IsLast = false,
            };
            from = end;
        }
        yield return from == 0 ? page : page with { Entries = Slice(page.Entries, from, page.Entries.Count) };
    }

    private static int FindPageEnd(IReadOnlyList<IdentityEntry> entries, int from)
    {
        var (end, characters) = (from, 0);
        while (end < entries.Count && end - from < EntriesMax)
        {
            characters += CountCharacters(entries[end]);
            if (characters > CharactersMax && end > from) break;
            end++;
        }
        return end;
    }

    private static List<IdentityEntry> Slice(IReadOnlyList<IdentityEntry> entries, int from, int end)
    {
        var part = new List<IdentityEntry>(end - from);
        for (var i = from; i < end; i++) part.Add(entries[i]);
        return part;
    }

    private static int CountCharacters(IdentityEntry entry) => entry is TenantEntry { Extras: { } extras }
        ? BaseCharactersPerEntry + CountCharacters(extras)
        : BaseCharactersPerEntry;

    private static int CountCharacters(DialectSettings dialect) =>
        $"{dialect}{dialect.BaseUrl}{string.Join(',', dialect.Qualities)}".Length
        + dialect.Sizes.Concat(dialect.Sources).Concat(dialect.Options).Concat(dialect.AutoFormats)
            .Sum(text => text.Length);

    private static int CountCharacters(TenantExtras extras) =>
        extras.SigningPairs.Sum(pair => pair.Id.Length + pair.Key.Length + pair.Salt.Length)
        + extras.Sources.Sum(source => source.Scheme.Length + source.HostSuffix.Length)
        + extras.Presets.Sum(preset => preset.Key.Length + preset.Value.Length)
        + extras.Hosts.Sum(host => host.Length)
        + extras.Regions.Sum(region => region.Length)
        + (extras.Pictures?.Fallback?.Length ?? 0)
        + (extras.Dialects ?? []).Sum(CountCharacters)
        + extras.Endpoints.Sum(endpoint => endpoint.Name.Length + endpoint.Url.Length
            + endpoint.Types.Sum(type => type.Length) + endpoint.Secrets.Sum(secret => secret.Length));
}
