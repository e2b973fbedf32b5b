using System.Globalization;
using System.Text.Json.Serialization;
using Millrace.Primitives;

namespace Millrace.Core.Identity;

/// <summary>The base class of feed documents, which contains the format version.</summary>
internal abstract class VersionedFeedDto
{
    public int V { get; set; }

    protected static List<IdentityEntryDto?> ToDtos(IReadOnlyList<IdentityEntry> entries)
    {
        var forms = new List<IdentityEntryDto?>(entries.Count);
        foreach (var entry in entries) forms.Add(IdentityEntryDto.From(entry));
        return forms;
    }

    protected static Result<IReadOnlyList<IdentityEntry>, string> Read(List<IdentityEntryDto?>? forms)
    {
        if (forms is null) return "The entries field is missing.";
        var entries = new List<IdentityEntry>(forms.Count);
        foreach (var form in forms)
        {
            if (form is null) return "The entries field contains null.";
            var reading = form.ToEntry();
            if (!reading.IsSuccess) return reading.Error;
            entries.Add(reading.Value);
        }
        return entries;
    }
}

/// <summary>The wire format of an <see cref="IdentityPage"/>.</summary>
internal sealed class IdentityPageDto : VersionedFeedDto
{
    public long? Reaches { get; set; }

    public long? Head { get; set; }

    public DateTimeOffset? At { get; set; }

    public int? LiveEdges { get; set; }

    public List<RegionInfoDto?>? Regions { get; set; }

    public string? ReaderRegion { get; set; }

    public string? History { get; set; }

    public bool NeedsSnapshot { get; set; }

    // Defaults to false so that a truncated snapshot does not appear complete.
    public bool IsLast { get; set; }

    public List<IdentityEntryDto?>? Entries { get; set; }

    public static IdentityPageDto From(IdentityPage page) => new()
    {
        V = IdentitySerializer.Version,
        Reaches = page.Reaches,
        Head = page.Head,
        At = page.At,
        LiveEdges = page.LiveEdges,
        Regions = page.Regions is null ? null : [.. page.Regions.Select(RegionInfoDto.From)],
        ReaderRegion = page.ReaderRegion,
        History = page.History,
        NeedsSnapshot = page.NeedsSnapshot,
        IsLast = page.IsLast,
        Entries = ToDtos(page.Entries),
    };

    public Result<IdentityPage, string> ToPage()
    {
        if (Reaches is not { } reaches || Head is not { } head || At is not { } at || LiveEdges is not { } edges)
            return "The identity feed page is missing a required field ('reaches', 'head', 'at' or 'liveEdges').";
        if (!AreRevisionsValid(reaches, head) || edges < 1)
            return "The identity feed page has invalid revision numbers or an invalid 'liveEdges' value.";
        if (History is not null && !IdentityNames.IsValid(History))
            return "The identity feed page has an invalid 'history' field.";
        var entries = Read(Entries);
        if (!entries.IsSuccess) return entries.Error;
        return AddRegions(
            new IdentityPage
            {
                Entries = entries.Value,
                Reaches = reaches,
                Head = head,
                At = at,
                LiveEdges = edges,
                History = History,
                NeedsSnapshot = NeedsSnapshot,
                IsLast = IsLast,
            });
    }

    private Result<IdentityPage, string> AddRegions(IdentityPage page)
    {
        if (Regions is null) return page;
        var regions = TenantExtrasDto.ConvertAll(Regions, region => region.ToRegion());
        return regions is not null && (ReaderRegion is null || RegionNames.IsValid(ReaderRegion))
            ? page with { Regions = regions, ReaderRegion = ReaderRegion }
            : "The identity feed page has an invalid 'regions' or 'readerRegion' field.";
    }

    // A page that requests a snapshot is checked less strictly, because the reader's revision can be higher than that
    // of a database restored from a backup.
    private bool AreRevisionsValid(long reaches, long head) =>
        reaches >= 0 && head >= 0 && (reaches <= head || NeedsSnapshot);
}

/// <summary>The wire format of a key lookup result.</summary>
internal sealed class IdentityEntriesDto : VersionedFeedDto
{
    public List<IdentityEntryDto?>? Entries { get; set; }

    public static IdentityEntriesDto From(IReadOnlyList<IdentityEntry> entries) =>
        new() { V = IdentitySerializer.Version, Entries = ToDtos(entries) };

    public Result<IReadOnlyList<IdentityEntry>, string> ToEntries() => Read(Entries);
}

/// <summary>The wire format of an <see cref="IdentityDigest"/>.</summary>
internal sealed class IdentityDigestDto : VersionedFeedDto
{
    public long? Revision { get; set; }

    public long? Entries { get; set; }

    // Serialized as a string because many JSON parsers read numbers as doubles, which loses precision.
    public string? Sum { get; set; }

    public static IdentityDigestDto From(IdentityDigest digest) => new()
    {
        V = IdentitySerializer.Version,
        Revision = digest.Revision,
        Entries = digest.Entries,
        Sum = digest.Sum.ToString("x16", CultureInfo.InvariantCulture),
    };

    public Result<IdentityDigest, string> ToDigest() =>
        Revision is { } revision && Entries is { } entries && Sum is { Length: 16 }
            && ulong.TryParse(Sum, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var sum)
                ? new IdentityDigest(revision, entries, sum)
                : "The tenant data checksum has a missing or invalid 'revision', 'entries' or 'sum' field.";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(IdentityPageDto))]
[JsonSerializable(typeof(IdentityEntriesDto))]
[JsonSerializable(typeof(IdentityDigestDto))]
internal sealed partial class IdentityJson : JsonSerializerContext;
