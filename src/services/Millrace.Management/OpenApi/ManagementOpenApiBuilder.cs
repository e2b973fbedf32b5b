using System.ComponentModel;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.OpenApi;

/// <summary>
/// Generates the OpenAPI 3.1 document. Paths come from the mapped routes, schemas from the request and response types,
/// and errors from <see cref="ProblemKinds"/>. Schema names are the .NET type names, so renaming a request or response
/// type changes the published API.
/// </summary>
internal sealed partial class ManagementOpenApiBuilder
{
    private const string ProblemMediaType = "application/problem+json";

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

    private readonly JsonObject _schemas = [];

    private ManagementOpenApiBuilder() => _schemas["Problem"] = BuildProblemSchema();

    /// <summary>Builds the document for the given endpoints.</summary>
    /// <param name="root">The path base that a reverse proxy strips from requests.</param>
    public static JsonObject Build(IEnumerable<RouteEndpoint> endpoints, PathString root)
    {
        var text = new ManagementOpenApiBuilder();
        var paths = new JsonObject();
        foreach (var endpoint in endpoints.Where(each => each.Metadata.GetMetadata<MappedOperation>() is not null))
        {
            var mapped = endpoint.Metadata.GetMetadata<MappedOperation>()!;
            var path = endpoint.RoutePattern.RawText!;
            if (paths[path] is not JsonObject item) paths[path] = item = [];
            item[mapped.Verb.ToLowerInvariant()] =
                text.Describe(path, mapped, endpoint.Metadata.GetMetadata<AccessPolicy>()!);
        }
        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject
            {
                ["title"] = "Millrace management",
                ["version"] = "v1",
                ["description"] = "Manages tenants, API keys and plans. To fetch the next page of a list, pass the "
                    + "previous page's `next` value as the `after` parameter. Updates require the resource's ETag in "
                    + "the If-Match header. All errors use application/problem+json.",
            },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = root.HasValue ? root.Value : "/" }),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["schemas"] = text._schemas,
                ["securitySchemes"] = new JsonObject
                {
                    ["operator"] = BuildBearerScheme("An operator token, or a JWT from the configured OIDC issuer."),
                    ["key"] = BuildBearerScheme("A tenant's API key."),
                },
            },
        };
    }

    private JsonObject Describe(string path, MappedOperation mapped, AccessPolicy access)
    {
        var operation = mapped.Operation;
        var described = new JsonObject
        {
            ["operationId"] = operation.Name,
            ["summary"] = operation.Summary,
            ["description"] = DescribeAccess(access)
                + (operation.Description.Length > 0 ? "\n\n" + operation.Description : ""),
            ["tags"] = new JsonArray(access.Of == CallerKind.Tenant ? "account" : path.Split('/')[3]),
            ["security"] = new JsonArray(new JsonObject
            {
                [access.Of == CallerKind.Tenant ? "key" : "operator"] = new JsonArray(),
            }),
            ["parameters"] = BuildParameters(path, operation),
            ["responses"] = BuildResponses(mapped, access),
        };
        if (mapped.Body is not null) described["requestBody"] = BuildRequestBody(mapped.Body);
        return described;
    }

    private static string DescribeAccess(AccessPolicy access) => access.Of == CallerKind.Tenant
        ? "Requires an API key with the `account` scope."
        : $"Requires at least the `{access.Role.Name()}` role.";

    private static JsonArray BuildParameters(string path, Operation operation)
    {
        var all = new JsonArray();
        foreach (Match part in PathPart().Matches(path))
            all.Add(BuildParameter(part.Groups[1].Value, "path", "", isRequired: true));
        if (operation.IsList)
        {
            all.Add(
                BuildParameter("after", "query", "The `next` value of the previous page. Omit for the first page."));
            all.Add(BuildParameter(
                "limit", "query", $"Page size. Range: 1 to {ApiRequest.LimitMax}. Default: {operation.LimitDefault}."));
        }
        foreach (var (name, does) in operation.Query) all.Add(BuildParameter(name, "query", does));
        if (operation.RequiresIfMatch)
            all.Add(BuildParameter("If-Match", "header", "The current ETag of the resource.", isRequired: true));
        return all;
    }

    private static JsonObject BuildParameter(string name, string place, string does, bool isRequired = false) => new()
    {
        ["name"] = name,
        ["in"] = place,
        ["required"] = isRequired,
        ["description"] = does,
        ["schema"] = new JsonObject { ["type"] = "string" },
    };

    private JsonObject BuildRequestBody(JsonTypeInfo type) => new()
    {
        ["required"] = true,
        ["content"] = BuildJsonContent(type),
    };

    private JsonObject BuildResponses(MappedOperation mapped, AccessPolicy access)
    {
        var operation = mapped.Operation;
        var done = new JsonObject { ["description"] = "Success." };
        if (operation.ResponseType is { } answer)
            done["content"] = BuildJsonContent(answer);
        var all = new JsonObject { [$"{operation.Status}"] = done };
        var problems = GetProblems(mapped, access).Distinct().GroupBy(kind => kind.Status);
        foreach (var kinds in problems.OrderBy(each => each.Key))
        {
            all[$"{kinds.Key}"] = new JsonObject
            {
                ["description"] = string.Join(
                    '\n', kinds.Select(kind => $"- `{kind.Code}`: {kind.Title}. {kind.Advice}")),
                ["content"] = new JsonObject
                {
                    [ProblemMediaType] = new JsonObject { ["schema"] = BuildSchemaReference("Problem") },
                },
            };
        }
        return all;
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

    private JsonObject BuildJsonContent(JsonTypeInfo type) =>
        new() { ["application/json"] = new JsonObject { ["schema"] = AddSchema(type) } };

    private JsonObject AddSchema(JsonTypeInfo type)
    {
        var name = GetSchemaName(type.Type);
        if (!_schemas.ContainsKey(name)) _schemas[name] = type.GetJsonSchemaAsNode(Export);
        return BuildSchemaReference(name);
    }

    private static string GetSchemaName(Type type) => type.IsGenericType
        ? string.Concat(type.GetGenericArguments().Select(GetSchemaName)) + type.Name.Split('`')[0]
        : type.Name;

    private static JsonObject BuildSchemaReference(string name) => new() { ["$ref"] = "#/components/schemas/" + name };

    private static JsonObject BuildBearerScheme(string does) =>
        new() { ["type"] = "http", ["scheme"] = "bearer", ["description"] = does };

    // Copies a property's Description attribute into its schema.
    private static JsonNode Describe(JsonSchemaExporterContext context, JsonNode schema)
    {
        var words = context.PropertyInfo?.AttributeProvider?
            .GetCustomAttributes(typeof(DescriptionAttribute), inherit: false).OfType<DescriptionAttribute>()
            .FirstOrDefault();
        if (words is not null && schema is JsonObject described) described["description"] = words.Description;
        return schema;
    }

    private static JsonObject BuildProblemSchema() => new()
    {
        ["type"] = "object",
        ["description"] = "An error in the RFC 9457 problem details format.",
        ["required"] = new JsonArray("type", "title", "status", "detail", "job"),
        ["properties"] = new JsonObject
        {
            ["type"] = new JsonObject
            {
                ["type"] = "string",
                ["enum"] = new JsonArray([.. ProblemKinds.All.Select(kind => (JsonNode)kind.Type)]),
            },
            ["title"] = BuildStringSchema("Human-readable summary of the error type."),
            ["status"] = new JsonObject { ["type"] = "integer", ["description"] = "HTTP status code." },
            ["detail"] = BuildStringSchema("Explanation of the error and how to resolve it."),
            ["parameter"] = BuildStringSchema("Name of the invalid field or parameter, if any."),
            ["allowed"] = BuildStringSchema("Values that the field or parameter accepts."),
            ["job"] = BuildStringSchema("Request ID, also returned in the Millrace-Job header."),
        },
    };

    private static JsonObject BuildStringSchema(string does) => new() { ["type"] = "string", ["description"] = does };

    [GeneratedRegex(@"\{([a-z]+)\}")]
    private static partial Regex PathPart();
}
