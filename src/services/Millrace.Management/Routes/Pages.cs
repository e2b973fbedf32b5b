using Microsoft.OpenApi;
using Millrace.Management.Responses;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Routes;

/// <summary>Paginates the lists of the management API.</summary>
internal static class Pages
{
    public const int LimitMax = 1000;

    private const int LimitDefault = 100;
    private const int AfterLengthMax = 256;

    /// <summary>Returns the query parameters of a paginated operation.</summary>
    public static OpenApiParameter[] Parameters(int limitDefault = LimitDefault) =>
    [
        Schemas.Query("after", "The `next` value of the previous page. Omit for the first page."),
        Schemas.Query("limit", $"Page size. Range: 1 to {LimitMax}. Default: {limitDefault}."),
    ];

    public static Result<PageRequest, Problem> Read(ApiRequest call, int limitDefault = LimitDefault) =>
        new Paging(ProblemKinds.BadField, "after", IsCursor, limitDefault, LimitMax).Read(call);

    /// <summary>Returns a page of a list in memory. The page is empty if the cursor matches no item.</summary>
    public static Page<T> Create<T>(PageRequest request, IReadOnlyList<T> all, Func<T, string> name)
    {
        var rest = request.After is null ? all : [.. all.SkipWhile(each => name(each) != request.After).Skip(1)];
        T[] items = [.. rest.Take(request.Limit)];
        return new Page<T>(items, rest.Count > items.Length ? name(items[^1]) : null);
    }

    private static bool IsCursor(string text) => text.Length <= AfterLengthMax;
}
