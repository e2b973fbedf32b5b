using Microsoft.OpenApi;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Routes;

/// <summary>Paginates lists that are fully loaded in memory.</summary>
internal static class Pages
{
    /// <summary>Returns the query parameters of a paginated operation.</summary>
    public static OpenApiParameter[] Parameters(int limitDefault = ApiRequest.LimitDefault) =>
    [
        Schemas.Query("after", "The `next` value of the previous page. Omit for the first page."),
        Schemas.Query("limit", $"Page size. Range: 1 to {ApiRequest.LimitMax}. Default: {limitDefault}."),
    ];

    /// <summary>Returns the requested page. The page is empty if the cursor matches no item.</summary>
    public static Page<T> Create<T>(PageRequest request, IReadOnlyList<T> all, Func<T, string> name)
    {
        var rest = request.After is null ? all : [.. all.SkipWhile(each => name(each) != request.After).Skip(1)];
        T[] items = [.. rest.Take(request.Limit)];
        return new Page<T>(items, rest.Count > items.Length ? name(items[^1]) : null);
    }
}
