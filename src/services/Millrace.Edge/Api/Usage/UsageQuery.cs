using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Usage;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Usage;

/// <summary>The parameters of a usage query.</summary>
/// <param name="From">The start of the first period.</param>
/// <param name="To">The end of the last period.</param>
/// <param name="Begin">The start of the first period on this page.</param>
/// <param name="Limit">The maximum number of non-empty periods on a JSON page.</param>
/// <param name="IsCsv">Whether to return CSV, which is not paginated.</param>
internal sealed record UsageQuery(
    DateTimeOffset From, DateTimeOffset To, UsageGranularity Granularity, DateTimeOffset Begin, int Limit, bool IsCsv)
{
    /// <summary>The accepted query parameters.</summary>
    public static readonly string[] Names = ["from", "to", "granularity", "limit", "cursor", "format"];

    /// <summary>The parameter that selects all regions or only this one. Only tenants can specify it.</summary>
    public const string ScopeName = "scope";

    /// <summary>The maximum number of periods on a page.</summary>
    public const int LimitMax = 1_440;

    private const string TimeAllowed =
        "a timestamp such as 2026-11-25T12:00:00Z or a date such as 2026-11-25, in the year 2000 or later";

    private static readonly Paging Pages = ApiPages.Create(limitDefault: 1_000, LimitMax);

    private static readonly string[] TimeFormats =
        ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ssK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    /// <summary>Whether the response includes recorder names, which only operators may see.</summary>
    public bool NamesRecorders { get; init; }

    /// <summary>Whether to return only the usage of this region.</summary>
    public bool IsRegional { get; init; }

    /// <summary>The earliest time that a query can specify.</summary>
    private static readonly DateTimeOffset Earliest = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly DateTimeOffset Latest = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Parses a usage query, or returns an error.</summary>
    /// <param name="now">The default end of the range.</param>
    /// <param name="longest">Returns the maximum length of the range for a granularity.</param>
    public static Result<UsageQuery, Problem> Read(
        ApiRequest call, DateTimeOffset now, Func<UsageGranularity, TimeSpan> longest)
    {
        var request = call.Http;
        if (ParseGranularity(Text(request, "granularity")) is not { } granularity)
            return InvalidParameter("granularity", "minute, hour or day");
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        if (IsCsvRequested(request) is not { } isCsv) return InvalidParameter("format", "json or csv");
        if (ParseTime(Text(request, "to"), now) is not { } to) return InvalidParameter("to", TimeAllowed);
        if (ParseTime(Text(request, "from"), to - GetDefaultRange(granularity)) is not { } from)
            return InvalidParameter("from", TimeAllowed);
        if (from >= to) return InvalidParameter("from", "a time earlier than 'to'");
        if (to - from > longest(granularity))
            return InvalidParameter("from", $"a time at most {longest(granularity).TotalDays:0} days before 'to'");
        var length = granularity.Length();
        var whole = new UsageQuery(
            UsagePeriods.Floor(from, length), UsagePeriods.Ceiling(to, length), granularity,
            UsagePeriods.Floor(from, length), page.Value.Limit, isCsv);
        return ApplyScope(request, whole, page.Value.After);
    }

    /// <summary>
    /// Splits the page's time range into chunks that are read sequentially. The first chunk is long enough to fill the
    /// page if every period has usage, and each later chunk is twice as long. The cost of a page is therefore
    /// proportional to its content.
    /// </summary>
    public IEnumerable<(DateTimeOffset From, DateTimeOffset Until)> GetChunks()
    {
        // Read two periods more than the page holds: the first shows that there is a next page, and the second shows
        // that all rows of the first have been read.
        var length = IsCsv ? To - Begin : Granularity.Length() * (Limit + 2);
        for (var (from, until) = (Begin, Begin); from < To; from = until, length *= 2)
        {
            until = To - from < length ? To : from + length;
            yield return (from, until);
        }
    }

    /// <summary>
    /// Returns the maximum range that a tenant can query, which limits a response to about 10,000 totals.
    /// </summary>
    public static TimeSpan GetMaxRange(UsageGranularity granularity) => granularity switch
    {
        UsageGranularity.Minute => TimeSpan.FromDays(1),
        UsageGranularity.Hour => TimeSpan.FromDays(31),
        _ => TimeSpan.FromDays(366),
    };

    private static Result<UsageQuery, Problem> ApplyScope(HttpRequest request, UsageQuery whole, string? cursor) =>
        Text(request, ScopeName) switch
        {
            "" or "all" => ApplyCursor(request, whole, cursor),
            "region" => ApplyCursor(request, whole with { IsRegional = true }, cursor),
            _ => InvalidParameter(ScopeName, "all or region"),
        };

    private static Result<UsageQuery, Problem> ApplyCursor(HttpRequest request, UsageQuery whole, string? cursor)
    {
        if (cursor is null) return whole;
        var isOfARange = Text(request, "from").Length > 0 && Text(request, "to").Length > 0;
        return isOfARange && ParseTime(cursor, default) is { } begin && begin >= whole.From && begin < whole.To
            && UsagePeriods.Floor(begin, whole.Granularity.Length()) == begin
                ? whole with { Begin = begin }
                : InvalidParameter(
                    "cursor", "the value of 'next' from a previous response, with that response's 'from' and 'to'");
    }

    private static UsageGranularity? ParseGranularity(string text) => text switch
    {
        "minute" => UsageGranularity.Minute,
        "" or "hour" => UsageGranularity.Hour,
        "day" => UsageGranularity.Day,
        _ => null,
    };

    private static TimeSpan GetDefaultRange(UsageGranularity granularity) => granularity switch
    {
        UsageGranularity.Minute => TimeSpan.FromHours(1),
        UsageGranularity.Hour => TimeSpan.FromDays(1),
        _ => TimeSpan.FromDays(30),
    };

    private static bool? IsCsvRequested(HttpRequest request) => Text(request, "format") switch
    {
        "csv" => true,
        "json" => false,
        "" => Quality(request, "text/csv") > Quality(request, "application/json"),
        _ => null,
    };

    private static double Quality(HttpRequest request, string type) => request.GetTypedHeaders().Accept
        .Where(one => one.MediaType.Equals(type, StringComparison.OrdinalIgnoreCase))
        .Select(one => one.Quality ?? 1).DefaultIfEmpty(0).Max();

    private static DateTimeOffset? ParseTime(string text, DateTimeOffset otherwise)
    {
        if (text.Length == 0) return otherwise;
        return DateTimeOffset.TryParseExact(
            text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            && time >= Earliest && time <= Latest
                ? time.ToUniversalTime()
                : null;
    }

    private static string Text(HttpRequest request, string name) => request.Query[name].ToString();

    public static Problem InvalidParameter(string parameter, string allowed) =>
        Problem.Create(ProblemKinds.BadParameter) with { Parameter = parameter, Allowed = allowed };
}
