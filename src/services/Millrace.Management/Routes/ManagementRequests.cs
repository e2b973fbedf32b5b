using System.Globalization;
using Microsoft.OpenApi;
using Millrace.Management.Callers;
using Millrace.Management.Responses;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Routes;

/// <summary>Adds the management API's caller and conditions to an authenticated request.</summary>
internal static class ManagementRequests
{
    extension(ApiRequest call)
    {
        public ManagementCaller Caller => ManagementCaller.From(call.Context);

        /// <summary>
        /// The ID of the target tenant: the API key's own tenant, or the tenant that the URL names for an operator.
        /// </summary>
        public string Tenant => call.Caller.Key?.Tenant ?? call.GetRouteValue("tenant");

        /// <summary>Reads the If-Match header, which is required.</summary>
        public Result<ExpectedRevision, Problem> ReadIfMatch()
        {
            var header = call.Http.Headers.IfMatch.ToString();
            if (header == "*") return ExpectedRevision.Any;
            if (header.Length == 0) return Problem.Create(ProblemKinds.MatchRequired);
            if (VersionTag.Parse(header) is not { } revision) return Problem.Create(ProblemKinds.PreconditionFailed);
            return new ExpectedRevision(revision);
        }
    }
}

/// <param name="Number">The revision that a resource must have, or null if every revision matches.</param>
internal sealed record ExpectedRevision(long? Number)
{
    public static ExpectedRevision Any { get; } = new(Number: null);
}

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
