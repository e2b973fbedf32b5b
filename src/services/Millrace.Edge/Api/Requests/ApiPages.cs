using Microsoft.OpenApi;
using Millrace.Edge.Http.Problems;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.Requests;

/// <summary>The <c>limit</c> and <c>cursor</c> parameters of the edge's listings.</summary>
internal static class ApiPages
{
    /// <param name="isCursor">Checks the form of a cursor. By default, the handler checks it.</param>
    public static Paging Create(int limitDefault, int limitMax, Func<string, bool>? isCursor = null) =>
        new(ProblemKinds.BadParameter, "cursor", isCursor ?? (_ => true), limitDefault, limitMax)
        {
            IgnoresEmptyValues = true,
        };

    /// <param name="items">What is listed, in the plural.</param>
    public static OpenApiParameter[] Describe(this Paging paging, string items) =>
    [
        Schemas.Query(
            "limit",
            $"Maximum number of {items} to return. Range: 1 to {paging.LimitMax}. Default: {paging.LimitDefault}.",
            Schemas.Integer()),
        Schemas.Query(paging.CursorName, "The value of 'next' from the previous response."),
    ];
}
