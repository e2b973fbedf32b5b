using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.OpenApi;
using Millrace.Management.Callers;
using Millrace.Management.Responses;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Routes;

/// <summary>An authenticated request to the management API.</summary>
internal sealed class ApiRequest(HttpContext context)
{
    /// <summary>The default page size.</summary>
    public const int LimitDefault = 100;

    /// <summary>The maximum page size.</summary>
    public const int LimitMax = 1000;

    /// <summary>The maximum length of a pagination cursor.</summary>
    private const int AfterLengthMax = 256;

    public ManagementCaller Caller { get; } = ManagementCaller.From(context);

    /// <summary>Canceled when the client disconnects.</summary>
    public CancellationToken RequestAborted => context.RequestAborted;

    /// <summary>
    /// The ID of the target tenant: the API key's own tenant, or the tenant that the URL names for an operator.
    /// </summary>
    public string Tenant => Caller.Key?.Tenant ?? GetRouteValue("tenant");

    /// <summary>The underlying HTTP request.</summary>
    public HttpRequest Http => context.Request;

    /// <summary>Returns a route parameter.</summary>
    public string GetRouteValue(string name) => (string)context.Request.RouteValues[name]!;

    /// <summary>Returns a query parameter, or null if it is missing or repeated.</summary>
    public string? GetQueryValue(string name) =>
        context.Request.Query.TryGetValue(name, out var values) && values.Count == 1 ? values[0] : null;

    /// <summary>Parses the pagination parameters. Returns an error if they are invalid.</summary>
    /// <param name="limitDefault">The page size to use if the request does not specify one.</param>
    public Problem? ReadPage(out PageRequest page, int limitDefault = LimitDefault)
    {
        page = new PageRequest(GetQueryValue("after"), limitDefault);
        if (page.After?.Length > AfterLengthMax)
            return FieldProblem.Invalid("after", "the cursor is too long", "the 'next' value of the previous page");
        if (GetQueryValue("limit") is not { } text) return null;
        var isLimit = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
            && limit is >= 1 and <= LimitMax;
        page = page with { Limit = limit };
        return isLimit
            ? null
            : FieldProblem.Invalid("limit", "expected an integer in the allowed range", $"1 to {LimitMax}");
    }

    /// <summary>
    /// Reads the expected revision from the If-Match header. Returns an error if the header is missing or invalid.
    /// </summary>
    /// <param name="version">The expected revision, or null for <c>*</c>, which matches every revision.</param>
    public Problem? ReadIfMatch(out long? version)
    {
        version = null;
        var header = context.Request.Headers.IfMatch.ToString();
        if (header == "*") return null;
        if (header.Length == 0) return Problem.Create(ProblemKinds.MatchRequired);
        version = VersionTag.Parse(header);
        return version is null ? Problem.Create(ProblemKinds.PreconditionFailed) : null;
    }
}

/// <summary>The pagination parameters of a request.</summary>
/// <param name="After">The <c>next</c> value of the previous page, or null for the first page.</param>
/// <param name="Limit">The page size, from 1 to 1,000.</param>
internal readonly record struct PageRequest(string? After, int Limit);

/// <summary>Formats and parses ETags, which consist of a revision number in quotes.</summary>
internal static class VersionTag
{
    /// <summary>The parameter of an operation that requires the resource's ETag.</summary>
    public static OpenApiParameter IfMatch { get; } =
        Schemas.Header("If-Match", "The resource's ETag, or * for any version.", isRequired: true);

    public static string Format(long version) => string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");

    /// <summary>Returns the revision, or null if the ETag has a different format and therefore cannot match.</summary>
    public static long? Parse(string tag)
    {
        var isTag = tag.Length > 2 && tag[0] == '"' && tag[^1] == '"';
        return isTag && long.TryParse(tag.AsSpan(1, tag.Length - 2), NumberStyles.None, CultureInfo.InvariantCulture,
            out var version) ? version : null;
    }
}
