using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Web.OpenApi;

namespace Millrace.Management.OpenApi;

/// <summary>
/// Generates the OpenAPI 3.1 document. Paths come from the mapped routes, schemas from the request and response types,
/// and errors from <see cref="ProblemKinds"/>. Schema names are the .NET type names, so renaming a request or response
/// type changes the published API.
/// </summary>
internal sealed partial class ManagementOpenApiBuilder
{
    private const string OperatorScheme = "operator";
    private const string KeyScheme = "key";

    /// <summary>The descriptions of the path parameters that accept a name instead of an ID.</summary>
    private static readonly Dictionary<string, string> PathDescriptions = new(StringComparer.Ordinal)
    {
        ["tenant"] = "Tenant ID or name.",
        ["key"] = "Key ID, or the name of a key that is neither revoked nor expired.",
    };

    /// <summary>The authentication and authorization errors for each kind of caller.</summary>
    private static readonly Dictionary<CallerKind, ProblemKind[]> AuthProblems = new()
    {
        [CallerKind.Operator] = [ProblemKinds.TokenMissing, ProblemKinds.TokenUnknown, ProblemKinds.RoleMissing],
        [CallerKind.Tenant] =
        [
            ProblemKinds.KeyMissing, ProblemKinds.KeyUnknown, ProblemKinds.ScopeMissing,
            ProblemKinds.TenantSuspended,
        ],
    };

    private readonly OpenApiDocument _document;

    private ManagementOpenApiBuilder(OpenApiDocument document) => _document = document;

    /// <summary>Builds the document for the given endpoints.</summary>
    /// <param name="root">The path base that a reverse proxy strips from requests.</param>
    public static OpenApiDocument Build(IEnumerable<RouteEndpoint> endpoints, PathString root)
    {
        var document = new OpenApiDocument
        {
            Info = new()
            {
                Title = "Millrace management",
                Version = "v1",
                Description = "Manages tenants, API keys, plans and regions. To fetch the next page of a list, pass "
                    + "the previous page's `next` value as the `after` parameter. Updates require the resource's ETag "
                    + "in the If-Match header. All errors use application/problem+json.",
            },
            Servers = [new() { Url = root.HasValue ? root.Value : "/" }],
        };
        document.AddBearerScheme(OperatorScheme, "An operator token, or a JWT from the configured OIDC issuer.");
        document.AddBearerScheme(KeyScheme, "A tenant's API key.");
        AddTo(document, endpoints);
        return document;
    }

    /// <summary>Adds the management operations among the endpoints to a document that has their schemes.</summary>
    public static void AddTo(OpenApiDocument document, IEnumerable<RouteEndpoint> endpoints)
    {
        document.AddProblemSchema(ProblemKinds.All);
        var builder = new ManagementOpenApiBuilder(document);
        foreach (var endpoint in endpoints)
        {
            if (endpoint.Metadata.GetMetadata<MappedOperation>() is { } mapped)
                builder.Add(endpoint.RoutePattern.RawText!, mapped, endpoint.Metadata.GetMetadata<AccessPolicy>()!);
        }
    }

    private void Add(string path, MappedOperation mapped, AccessPolicy access)
    {
        var operation = mapped.Operation;
        var isTenant = access.Of == CallerKind.Tenant;
        var scheme = new OpenApiSecuritySchemeReference(isTenant ? KeyScheme : OperatorScheme, _document);
        _document.AddOperation(path, HttpMethod.Parse(mapped.Verb), new OpenApiOperation
        {
            OperationId = operation.Name,
            Summary = operation.Summary,
            Description = DescribeAccess(access)
                + (operation.Description.Length > 0 ? "\n\n" + operation.Description : ""),
            Tags = new HashSet<OpenApiTagReference> { new(isTenant ? "account" : path.Split('/')[3], _document) },
            Security = [new() { [scheme] = [] }],
            Parameters = [.. BuildParameters(path, operation)],
            RequestBody = mapped.Body is null ? null : Schemas.JsonRequest(_document.AddSchema(mapped.Body)),
            Responses = BuildResponses(path, mapped, access),
        });
    }

    private static string DescribeAccess(AccessPolicy access) => access switch
    {
        { AcceptsAnyScope: true } => "Requires an API key with any scope.",
        { Of: CallerKind.Tenant } => "Requires an API key with the `account` scope.",
        _ => $"Requires at least the `{access.Role.Name()}` role.",
    };

    private static IEnumerable<OpenApiParameter> BuildParameters(string path, Operation operation)
    {
        foreach (var name in PathPart().Matches(path).Select(part => part.Groups[1].Value))
            yield return Schemas.InPath(name, PathDescriptions.GetValueOrDefault(name, ""));
        if (operation.IsList)
        {
            yield return Schemas.Query("after", "The `next` value of the previous page. Omit for the first page.");
            yield return Schemas.Query(
                "limit", $"Page size. Range: 1 to {ApiRequest.LimitMax}. Default: {operation.LimitDefault}.");
        }
        foreach (var (name, description) in operation.Query) yield return Schemas.Query(name, description);
        if (operation.RequiresIfMatch)
            yield return Schemas.Header("If-Match", "The resource's ETag, or * for any version.", isRequired: true);
    }

    private OpenApiResponses BuildResponses(string path, MappedOperation mapped, AccessPolicy access)
    {
        var success = new OpenApiResponse { Description = "Success." };
        if (mapped.Operation.ResponseType is { } type) success.Content = Schemas.JsonContent(_document.AddSchema(type));
        foreach (var mediaType in mapped.Operation.OtherMediaTypes)
            success.Content![mediaType] = new OpenApiMediaType { Schema = Schemas.Text() };
        var problems = GetProblems(mapped, access);
        if (PathDescriptions.Keys.Any(name => path.Contains($"{{{name}}}", StringComparison.Ordinal)))
            problems = [.. problems, ProblemKinds.ResourceNotFound, ProblemKinds.NameAmbiguous];
        return new OpenApiResponses { [$"{mapped.Operation.Status}"] = success }
            .WithProblems(_document, problems.Distinct().OrderBy(kind => kind.Status));
    }

    private static IEnumerable<ProblemKind> GetProblems(MappedOperation mapped, AccessPolicy access) =>
    [
        .. AuthProblems.GetValueOrDefault(access.Of, []), ProblemKinds.TooManyWrongKeys,
        ProblemKinds.DatabaseUnavailable,
        ProblemKinds.BadField,
        .. mapped.Operation.Problems,
        .. mapped.Body is null ? Array.Empty<ProblemKind>() :
        [
            ProblemKinds.TooManyBytes, ProblemKinds.UnsupportedMediaType,
        ],
        .. mapped.Operation.RequiresIfMatch
            ? [ProblemKinds.PreconditionFailed, ProblemKinds.MatchRequired]
            : Array.Empty<ProblemKind>(),
    ];

    [GeneratedRegex(@"\{([a-z]+)\}")]
    private static partial Regex PathPart();
}
