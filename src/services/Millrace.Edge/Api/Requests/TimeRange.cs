using System.Globalization;
using Microsoft.OpenApi;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Http.Problems;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.Requests;

/// <summary>The <c>since</c> and <c>until</c> parameters of a listing. Both are inclusive and optional.</summary>
internal sealed record TimeRange(DateTimeOffset? Since, DateTimeOffset? Until)
{
    private const string Rule = "a time with an offset, such as 2026-03-01T14:00:00Z";

    private static readonly string[] Formats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    public static Result<TimeRange, Problem> Read(ApiRequest call) =>
        Parse(call.GetNonEmptyQueryValue("since"), call.GetNonEmptyQueryValue("until"));

    public static Result<TimeRange, Problem> Parse(string? since, string? until)
    {
        var range = new TimeRange(ParseTime(since), ParseTime(until));
        if (since is not null && range.Since is null) return Reject("since");
        return until is not null && range.Until is null ? Reject("until") : range;
    }

    /// <param name="time">What the time is that of, such as <c>submission</c>.</param>
    public static OpenApiParameter[] Describe(string time) =>
    [
        Schemas.Query("since", $"The earliest time of {time}, such as 2026-03-01T14:00:00Z.", Schemas.Time()),
        Schemas.Query("until", $"The latest time of {time}.", Schemas.Time()),
    ];

    /// <summary>Compares to the millisecond.</summary>
    public bool Contains(DateTimeOffset time)
    {
        var milliseconds = time.ToUnixTimeMilliseconds();
        return !(milliseconds < Since?.ToUnixTimeMilliseconds() || milliseconds > Until?.ToUnixTimeMilliseconds());
    }

    /// <summary>Returns the key after which the range begins among keys that sort like those of jobs.</summary>
    public ObjectKey? GetStart(string folder) =>
        Until is { } until ? ObjectKey.Parse(folder + GetBoundary(until, TimeSpan.Zero)) : null;

    /// <summary>Returns whether a version 7 ID was created more than a margin before the range.</summary>
    public bool IsAfter(Guid id, TimeSpan margin = default) =>
        Since is { } since && string.CompareOrdinal(JobKeys.EncodeId(id), GetBoundary(since, margin) + '~') > 0;

    private static string GetBoundary(DateTimeOffset time, TimeSpan margin) =>
        JobKeys.GetIdBoundary(time > DateTimeOffset.UnixEpoch + margin ? time - margin : DateTimeOffset.UnixEpoch);

    // An offset whose plus sign was not encoded in a query arrives with a space.
    private static DateTimeOffset? ParseTime(string? text) => DateTimeOffset.TryParseExact(
        text?.Replace(' ', '+'), Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
        out var time) ? time : null;

    private static Problem Reject(string name) =>
        Problem.Create(ProblemKinds.BadParameter, $"The value of {name} must be {Rule}.") with
        {
            Parameter = name,
            Allowed = Rule,
        };
}
