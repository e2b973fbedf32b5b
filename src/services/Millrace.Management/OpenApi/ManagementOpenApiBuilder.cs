using System.ComponentModel;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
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
    private static readonly JsonSchemaExporterOptions Export = new()
    {
        TreatNullObliviousAsNonNullable = true,
        TransformSchemaNode = Describe,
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
    private readonly OpenApiSecurityRequirement _operatorToken;
    private readonly OpenApiSecurityRequirement _tenantKey;

    private ManagementOpenApiBuilder(PathString root)
    {
        _document = new()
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
        _document.AddProblemSchema(ProblemKinds.All);
        _operatorToken = _document.AddBearerScheme(
            "operator", "An operator token, or a JWT from the configured OIDC issuer.");
        _tenantKey = _document.AddBearerScheme("key", "A tenant's API key.");
    }

    /// <summary>Builds the document for the given endpoints.</summary>
    /// <param name="root">The path base that a reverse proxy strips from requests.</param>
    public static OpenApiDocument Build(IEnumerable<RouteEndpoint> endpoints, PathString root)
    {
        var builder = new ManagementOpenApiBuilder(root);
        foreach (var endpoint in endpoints)
        {
            if (endpoint.Metadata.GetMetadata<MappedOperation>() is { } mapped)
                builder.Add(endpoint.RoutePattern.RawText!, mapped, endpoint.Metadata.GetMetadata<AccessPolicy>()!);
        }
        return builder._document;
    }

    private void Add(string path, MappedOperation mapped, AccessPolicy access)
    {
        var operation = mapped.Operation;
        var isTenant = access.Of == CallerKind.Tenant;
        _document.AddOperation(path, HttpMethod.Parse(mapped.Verb), new OpenApiOperation
        {
            OperationId = operation.Name,
            Summary = operation.Summary,
            Description = DescribeAccess(access)
                + (operation.Description.Length > 0 ? "\n\n" + operation.Description : ""),
            Tags = new HashSet<OpenApiTagReference> { new(isTenant ? "account" : path.Split('/')[3], _document) },
            Security = [isTenant ? _tenantKey : _operatorToken],
            Parameters = [.. BuildParameters(path, operation)],
            RequestBody = mapped.Body is null ? null : BuildRequestBody(mapped.Body),
            Responses = BuildResponses(mapped, access),
        });
    }

    private static string DescribeAccess(AccessPolicy access) => access.Of == CallerKind.Tenant
        ? "Requires an API key with the `account` scope."
        : $"Requires at least the `{access.Role.Name()}` role.";

    private static IEnumerable<OpenApiParameter> BuildParameters(string path, Operation operation)
    {
        foreach (Match part in PathPart().Matches(path)) yield return Schemas.InPath(part.Groups[1].Value, "");
        if (operation.IsList)
        {
            yield return Schemas.Query("after", "The `next` value of the previous page. Omit for the first page.");
            yield return Schemas.Query(
                "limit", $"Page size. Range: 1 to {ApiRequest.LimitMax}. Default: {operation.LimitDefault}.");
        }
        foreach (var (name, description) in operation.Query) yield return Schemas.Query(name, description);
        if (operation.RequiresIfMatch)
            yield return Schemas.Header("If-Match", "The current ETag of the resource.", isRequired: true);
    }

    private OpenApiRequestBody BuildRequestBody(JsonTypeInfo type) =>
        new() { Required = true, Content = Schemas.JsonContent(AddSchema(type)) };

    private OpenApiResponses BuildResponses(MappedOperation mapped, AccessPolicy access)
    {
        var success = new OpenApiResponse { Description = "Success." };
        if (mapped.Operation.ResponseType is { } type) success.Content = Schemas.JsonContent(AddSchema(type));
        return new OpenApiResponses { [$"{mapped.Operation.Status}"] = success }
            .WithProblems(_document, GetProblems(mapped, access).Distinct().OrderBy(kind => kind.Status));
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

    private OpenApiSchemaReference AddSchema(JsonTypeInfo type)
    {
        var json = type.GetJsonSchemaAsNode(Export).ToJsonString();
        var schema = OpenApiModelFactory.Parse<OpenApiSchema>(
            json, OpenApiSpecVersion.OpenApi3_1, _document, out _, OpenApiConstants.Json);
        return _document.AddSchema(GetSchemaName(type.Type), schema!);
    }

    private static string GetSchemaName(Type type) => type.IsGenericType
        ? string.Concat(type.GetGenericArguments().Select(GetSchemaName)) + type.Name.Split('`')[0]
        : type.Name;

    // Copies a property's Description attribute into its schema.
    private static JsonNode Describe(JsonSchemaExporterContext context, JsonNode schema)
    {
        var words = context.PropertyInfo?.AttributeProvider?
            .GetCustomAttributes(typeof(DescriptionAttribute), inherit: false).OfType<DescriptionAttribute>()
            .FirstOrDefault();
        if (words is not null && schema is JsonObject described) described["description"] = words.Description;
        return schema;
    }

    [GeneratedRegex(@"\{([a-z]+)\}")]
    private static partial Regex PathPart();
}
