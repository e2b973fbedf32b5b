using System.Globalization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>A figure above the usage chart.</summary>
internal sealed record UsageStat(string Id, string Label, string Value, string? Hint)
{
    /// <summary>The reason why the figure is unknown.</summary>
    public string? Warning { get; init; }
}

/// <summary>Turns a month's usage report into the figures and chart columns of the usage page.</summary>
/// <param name="Total">The sum of the usage, or null if a region could not be read.</param>
/// <param name="Cost">The cost so far, or null if it does not apply to the month.</param>
internal sealed record UsageMonth(DateOnly Start, IReadOnlyList<DailyUsage> Usage, UsageTotal? Total, UsageStat? Cost)
{
    /// <summary>The text shown instead of a figure that could not be read.</summary>
    public const string Unknown = "Unknown";

    private static readonly string[] ClassOrder = ["hit", "standard", "avif", "animation"];

    public IReadOnlyList<UsageRegion> Regions { get; init; } = [];

    /// <summary>The stored originals, or null if the API does not report them.</summary>
    public StorageUsage? Storage { get; init; }

    /// <summary>Converts the edge's daily usage, for a server without a management service.</summary>
    public static UsageMonth From(DateOnly start, Core.Api.UsagePage page)
    {
        List<DailyUsage> rows =
        [
            .. page.Usage.Select(row => new DailyUsage(
                DateOnly.FromDateTime(row.At), "local", row.Class, row.Answers, row.Billable,
                row.Class == "hit" ? row.Answers : 0, row.BytesIn, row.BytesOut, row.Pixels)),
        ];
        return new(start, rows, UsageTotal.Sum(rows), null);
    }

    public IEnumerable<string> GetWarnings() => Regions
        .Where(region => region.Status != SourceStatus.Included)
        .Select(region => $"The usage of region {region.Name} could not be read and is missing below. {region.Detail}")
        .Concat(GetStats().Select(stat => stat.Warning).OfType<string>());

    public IEnumerable<UsageStat> GetStats()
    {
        yield return CreateStat("requests", "Requests", total => Format.Count(total.Responses), "Including errors");
        yield return CreateStat("results", "Conversions", total => Format.Count(total.Results), "New results");
        yield return CreateStat(
            "hit-rate", "Cache hit rate", total => total.GetHitRate() is { } rate ? Format.Percent(rate) : "–",
            "Of all images");
        yield return CreateStat("delivered", "Delivered", total => Format.Bytes(total.BytesOut), "Image data");
        if (Storage is { } storage) yield return CreateStat(storage);
        if (Cost is not null) yield return Cost;
    }

    public IReadOnlyList<IGrouping<string, DailyUsage>> Group(bool isByRegion) => isByRegion
        ? [.. Usage.GroupBy(row => row.Region).OrderBy(group => group.Key, StringComparer.Ordinal)]
        : [.. Usage.OrderBy(row => Array.IndexOf(ClassOrder, row.Class)).GroupBy(row => NameClass(row.Class))];

    /// <summary>Returns one column for each day of the month, with one value for each group.</summary>
    public IReadOnlyList<ChartColumn> GetColumns(IReadOnlyList<IGrouping<string, DailyUsage>> groups) =>
    [
        .. Enumerable.Range(0, DateTime.DaysInMonth(Start.Year, Start.Month)).Select(Start.AddDays).Select(
            day => new ChartColumn(
                day.ToString("MMM d", CultureInfo.InvariantCulture),
                [.. groups.Select(rows => rows.Where(row => row.Day == day).Sum(row => row.Responses))])),
    ];

    private static string NameClass(string name) => name switch
    {
        "hit" => "Cache hit",
        "standard" => "Standard",
        "avif" => "AVIF",
        "animation" => "Animation",
        _ => name,
    };

    private static UsageStat CreateStat(StorageUsage storage)
    {
        var limit = storage.BytesMax is { } max ? $"Now, of {Format.Bytes(max)}" : "Now";
        var stat = new UsageStat("usage-stored", "Originals", Unknown, limit);
        return storage.Bytes is { } bytes
            ? stat with { Value = Format.Bytes(bytes) }
            : stat with { Warning = $"The size of the originals is unknown. {storage.Detail}" };
    }

    private UsageStat CreateStat(string id, string label, Func<UsageTotal, string> format, string hint) =>
        new("usage-" + id, label, Total is { } total ? format(total) : Unknown, hint);
}
