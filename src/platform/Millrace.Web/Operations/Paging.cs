using System.Globalization;
using Millrace.Primitives;

namespace Millrace.Web.Operations;

/// <summary>The rules for the <c>limit</c> and the cursor of a listing.</summary>
/// <param name="Invalid">The service's error for an invalid query.</param>
/// <param name="CursorName">The query parameter that takes the <c>next</c> value of the previous page.</param>
/// <param name="IsCursor">Returns whether a text can be such a value.</param>
public sealed record Paging(
    ProblemKind Invalid, string CursorName, Func<string, bool> IsCursor, int LimitDefault, int LimitMax)
{
    public int LimitMin { get; init; } = 1;

    /// <summary>Whether an empty parameter counts as a missing one.</summary>
    public bool IgnoresEmptyValues { get; init; }

    public Result<PageRequest, Problem> Read(ApiRequest call)
    {
        if (ParseLimit(GetValue(call, "limit")) is not { } limit)
            return Invalid.ForInvalid("limit", "the value is not allowed", $"an integer from {LimitMin} to {LimitMax}");
        var cursor = GetValue(call, CursorName);
        if (cursor is null || IsCursor(cursor)) return new PageRequest(cursor, limit);
        return Invalid.ForInvalid(CursorName, "the cursor is malformed", "the 'next' value of the previous page");
    }

    private string? GetValue(ApiRequest call, string name) =>
        IgnoresEmptyValues ? call.GetNonEmptyQueryValue(name) : call.GetQueryValue(name);

    private int? ParseLimit(string? text)
    {
        if (text is null) return LimitDefault;
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)) return null;
        return limit >= LimitMin && limit <= LimitMax ? limit : null;
    }
}

/// <summary>The page that a request selects.</summary>
/// <param name="After">The <c>next</c> value of the previous page, or null for the first page.</param>
public sealed record PageRequest(string? After, int Limit);
