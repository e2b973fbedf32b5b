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
internal sealed partial class OpenApiText
{
    private const string ProblemMediaType = "application/problem+json";

    private static readonly JsonSchemaExporterOptions Export = new()
    {
        TreatNullObliviousAsNonNullable = true,
        TransformSchemaNode = Describe,
    };

    /// <summary>The authentication and authorization errors for each kind of caller.</summary>
    private static readonly Dictionary<CallerKind, ProblemKind[]> OfCallers = new()
    {
        [CallerKind.Operator] = [ProblemKinds.TokenMissing, ProblemKinds.TokenUnknown, ProblemKinds.RoleMissing],
        [CallerKind.Tenant] =
        [
            ProblemKinds.KeyMissing, ProblemKinds.KeyUnknown, ProblemKinds.ScopeMissing,
            ProblemKinds.TenantSuspended,
        ],
    };

    private readonly JsonObject _schemas = [];

    private OpenApiText() => _schemas["Problem"] = ProblemSchema();

    /// <summary>Builds the document for the given endpoints.</summary>
    /// <param name="root">The path base that a reverse proxy strips from requests.</param>
    public static JsonObject Of(IEnumerable<RouteEndpoint> endpoints, PathString root)
    {
        var text = new OpenApiText();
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
                    ["operator"] = Bearer("An operator token, or a JWT from the configured OIDC issuer."),
                    ["key"] = Bearer("A tenant's API key."),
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
            ["description"] = WhoMay(access) + (operation.Description.Length > 0 ? "\n\n" + operation.Description : ""),
            ["tags"] = new JsonArray(access.Of == CallerKind.Tenant ? "account" : path.Split('/')[3]),
            ["security"] = new JsonArray(new JsonObject
            {
                [access.Of == CallerKind.Tenant ? "key" : "operator"] = new JsonArray(),
            }),
            ["parameters"] = Parameters(path, operation),
            ["responses"] = Responses(mapped, access),
        };
        if (mapped.Body is not null) described["requestBody"] = Body(mapped.Body);
        return described;
    }

    private static string WhoMay(AccessPolicy access) => access.Of == CallerKind.Tenant
        ? "Requires an API key with the `account` scope."
        : $"Requires at least the `{access.Role.Name()}` role.";

    private static JsonArray Parameters(string path, Operation operation)
    {
        var all = new JsonArray();
        foreach (Match part in PathPart().Matches(path))
            all.Add(Parameter(part.Groups[1].Value, "path", "", isRequired: true));
        if (operation.IsList)
        {
            all.Add(Parameter("after", "query", "The `next` value of the previous page. Omit for the first page."));
            all.Add(Parameter(
                "limit", "query", $"Page size. Range: 1 to {Call.LimitMax}. Default: {operation.LimitDefault}."));
        }
        foreach (var (name, does) in operation.Query) all.Add(Parameter(name, "query", does));
        if (operation.NeedsMatch)
            all.Add(Parameter("If-Match", "header", "The current ETag of the resource.", isRequired: true));
        return all;
    }

    private static JsonObject Parameter(string name, string place, string does, bool isRequired = false) => new()
    {
        ["name"] = name,
        ["in"] = place,
        ["required"] = isRequired,
        ["description"] = does,
        ["schema"] = new JsonObject { ["type"] = "string" },
    };

    private JsonObject Body(JsonTypeInfo type) => new()
    {
        ["required"] = true,
        ["content"] = Json(type),
    };

    private JsonObject Responses(MappedOperation mapped, AccessPolicy access)
    {
        var operation = mapped.Operation;
        var done = new JsonObject { ["description"] = "Success." };
        if (operation.Answer is { } answer)
            done["content"] = Json(answer);
        var all = new JsonObject { [$"{operation.Status}"] = done };
        var problems = Problems(mapped, access).Distinct().GroupBy(kind => kind.Status);
        foreach (var kinds in problems.OrderBy(each => each.Key))
        {
            all[$"{kinds.Key}"] = new JsonObject
            {
                ["description"] = string.Join(
                    '\n', kinds.Select(kind => $"- `{kind.Code}`: {kind.Title}. {kind.Advice}")),
                ["content"] = new JsonObject
                {
                    [ProblemMediaType] = new JsonObject { ["schema"] = Pointer("Problem") },
                },
            };
        }
        return all;
    }

    private static IEnumerable<ProblemKind> Problems(MappedOperation mapped, AccessPolicy access) =>
    [
        .. OfCallers.GetValueOrDefault(access.Of, []), ProblemKinds.TooManyWrongKeys, ProblemKinds.DatabaseAway,
        ProblemKinds.BadField,
        .. mapped.Operation.Problems,
        .. mapped.Body is null ? Array.Empty<ProblemKind>() :
        [
            ProblemKinds.TooManyBytes, ProblemKinds.UnsupportedMediaType,
        ],
        .. mapped.Operation.NeedsMatch
            ? [ProblemKinds.Changed, ProblemKinds.MatchRequired]
            : Array.Empty<ProblemKind>(),
    ];

    private JsonObject Json(JsonTypeInfo type) =>
        new() { ["application/json"] = new JsonObject { ["schema"] = Reference(type) } };

    private JsonObject Reference(JsonTypeInfo type)
    {
        var name = NameOf(type.Type);
        if (!_schemas.ContainsKey(name)) _schemas[name] = type.GetJsonSchemaAsNode(Export);
        return Pointer(name);
    }

    private static string NameOf(Type type) => type.IsGenericType
        ? string.Concat(type.GetGenericArguments().Select(NameOf)) + type.Name.Split('`')[0]
        : type.Name;

    private static JsonObject Pointer(string name) => new() { ["$ref"] = "#/components/schemas/" + name };

    private static JsonObject Bearer(string does) =>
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

    private static JsonObject ProblemSchema() => new()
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
            ["title"] = Text("Human-readable summary of the error type."),
            ["status"] = new JsonObject { ["type"] = "integer", ["description"] = "HTTP status code." },
            ["detail"] = Text("Explanation of the error and how to resolve it."),
            ["parameter"] = Text("Name of the invalid field or parameter, if any."),
            ["allowed"] = Text("Values that the field or parameter accepts."),
            ["job"] = Text("Request ID, also returned in the Millrace-Job header."),
        },
    };

    private static JsonObject Text(string does) => new() { ["type"] = "string", ["description"] = does };

    [GeneratedRegex(@"\{([a-z]+)\}")]
    private static partial Regex PathPart();
}
