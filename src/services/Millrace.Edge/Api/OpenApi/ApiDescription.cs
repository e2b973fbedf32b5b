using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>
/// Writes the OpenAPI document from the catalogues that the service itself works by: parameters from
/// <see cref="TransformParameters"/>, answers from <see cref="ProblemKinds"/>, media types from <see
/// cref="ImageFormats"/>.
/// </summary>
internal sealed class ApiDescription(ICallerSource callers) : IOpenApiDocumentTransformer
{
    /// <summary>Name of the schema of a problem.</summary>
    public const string ProblemSchema = "Problem";
    private const string KeyScheme = "key";
    private const string ProblemMediaType = "application/problem+json";

    /// <summary>Refusals that this address never gives: they belong to others.</summary>
    private static readonly ProblemKind[] Elsewhere =
        [
            ProblemKinds.NotFound, ProblemKinds.LedgerUnavailable, ProblemKinds.PartNotReady,
            ProblemKinds.NotProgressing, ProblemKinds.TrialFailed,
            .. ProblemKinds.OfJobs,
        ];

    /// <summary>
    /// Parameters whose example is also the document's: pages to try an API put all such into one request, and all
    /// parameters together contradict one another.
    /// </summary>
    private static readonly string[] InFirstTry = ["width", "format"];

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new()
        {
            Title = "Millrace",
            Version = "v1",
            Description = "Resizes and converts images. Every answer carries its job id in Millrace-Job; every error "
                + "is application/problem+json (RFC 9457) with a stable type.",
            License = new() { Name = "Apache-2.0", Identifier = "Apache-2.0" },
        };
        // Paths begin with a slash of their own.
        foreach (var server in document.Servers ?? []) server.Url = server.Url?.TrimEnd('/');
        document.Components ??= new();
        document.Components.Schemas ??= new Dictionary<string, IOpenApiSchema>();
        document.Components.Schemas[ProblemSchema] = DescribeProblem();
        // An empty requirement says that nothing is needed.
        document.Security = [new()];
        if (callers is KeyCallers) DescribeKeys(document);
        document.Paths[ConvertEndpoint.Path] = new OpenApiPathItem
        {
            Operations = new() { [HttpMethod.Post] = DescribeConvert(document) },
        };
        return Task.CompletedTask;
    }

    private static void DescribeKeys(OpenApiDocument document)
    {
        document.Components!.SecuritySchemes ??= new Dictionary<string, IOpenApiSecurityScheme>();
        document.Components.SecuritySchemes[KeyScheme] = new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description = "An API key, mr_…",
        };
        document.Security = [new() { [new OpenApiSecuritySchemeReference(KeyScheme, document)] = [] }];
    }

    private static OpenApiOperation DescribeConvert(OpenApiDocument document) => new()
    {
        OperationId = "convertImage",
        Summary = "Convert an image",
        Description = "Send an image, get it back resized, cropped, re-encoded. Without parameters: upright, metadata "
            + "stripped, in its own format.",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters = [.. TransformParameters.All.Select(Describe), .. DescribeHeaders()],
        RequestBody = DescribeBody(),
        Responses = DescribeResponses(document),
    };

    private static OpenApiParameter Describe(TransformParameter parameter) => new()
    {
        Name = parameter.Name,
        In = ParameterLocation.Query,
        Description = $"{parameter.Description} Use {parameter.Allowed}, for example `{parameter.Example}`. "
            + $"Default: {parameter.Default}.",
        Schema = SchemaOf(parameter),
        Example = InFirstTry.Contains(parameter.Name) ? ExampleOf(parameter) : null,
    };

    private static OpenApiSchema SchemaOf(TransformParameter parameter) => parameter.Range is not { } range
        ? parameter.Choices is ["true", "false", ..] ? Schemas.Flag() : Schemas.Text(null, parameter.Choices)
        : new OpenApiSchema
        {
            Type = range.IsWhole ? JsonSchemaType.Integer : JsonSchemaType.Number,
            Minimum = range.Min.ToString(CultureInfo.InvariantCulture),
            Maximum = range.Max.ToString(CultureInfo.InvariantCulture),
        };

    private static JsonNode ExampleOf(TransformParameter parameter) => parameter.Range is { IsWhole: true }
        ? int.Parse(parameter.Example, CultureInfo.InvariantCulture)
        : parameter.Example;

    private static IEnumerable<OpenApiParameter> DescribeHeaders() =>
    [
        Schemas.Header("If-None-Match", "ETags of results that the caller has: if the result would be one of them, the "
            + "answer is 304 and nothing is converted."),
    ];

    private static OpenApiRequestBody DescribeBody() => new()
    {
        Required = true,
        Description = $"The encoded image: {ImageFormats.Titles} are read, told by its first bytes, whatever type is "
            + "declared.",
        Content = new Dictionary<string, OpenApiMediaType>
        {
            ["application/octet-stream"] = new OpenApiMediaType { Schema = Schemas.Binary() },
            ["image/*"] = new OpenApiMediaType { Schema = Schemas.Binary() },
            ["multipart/form-data"] = new OpenApiMediaType
            {
                // Generators of clients take it for a form with files, and not for an object, where this is told.
                Encoding = new Dictionary<string, OpenApiEncoding>
                {
                    ["file"] = new() { ContentType = "application/octet-stream, image/*" },
                    ["watermark"] = new() { ContentType = "application/octet-stream, image/*" },
                },
                Schema = new OpenApiSchema
                {
                    Type = JsonSchemaType.Object,
                    Required = new HashSet<string> { "file" },
                    Properties = new Dictionary<string, IOpenApiSchema>
                    {
                        ["file"] = Schemas.Binary("The encoded image."),
                        ["watermark"] = Schemas.Binary("The encoded watermark; only with the watermark parameter."),
                    },
                },
            },
        },
    };

    private static OpenApiResponses DescribeResponses(OpenApiDocument document)
    {
        // The 304 of If-None-Match is told with that header: with it here, clients made of this return nothing.
        var responses = new OpenApiResponses { ["200"] = DescribeImage() };
        foreach (var kinds in ProblemKinds.All.Except(Elsewhere).GroupBy(kind => kind.Status))
        {
            responses[$"{kinds.Key}"] = DescribeProblems([.. kinds], document);
        }
        return responses;
    }

    private static OpenApiResponse DescribeImage() => new()
    {
        Description = "The result.",
        Headers = new Dictionary<string, IOpenApiHeader>
        {
            ["ETag"] = Header("Strong; equal for equal source, transform and build."),
            [RateHeaders.Policy] = Header("Of a caller with a key: the tenant's rate, q requests in w seconds."),
            [RateHeaders.Left] = Header("What is left of it: no more than r requests within the next t seconds."),
            ["Server-Timing"] = Header("auth, admit, read, queue, convert and total, in milliseconds."),
            [ProblemWriter.JobHeader] = Header("The request's id, a UUID of version 7."),
            ["Vary"] = Header("Accept, where the format was chosen from it."),
            [ConvertEndpoint.DamagedHeader] = Header("true, where pixels of the source were missing or broken."),
        },
        Content = ImageFormats.Written.ToDictionary(
            format => format.MediaType(), _ => new OpenApiMediaType { Schema = Schemas.Binary() }),
    };

    /// <summary>Describes the answers of one status.</summary>
    internal static OpenApiResponse DescribeProblems(ProblemKind[] kinds, OpenApiDocument document)
    {
        var response = new OpenApiResponse
        {
            Description = string.Join("\n", kinds.Select(kind => $"- `{kind.Code}`: {kind.Title}. {kind.Advice}")),
            Content = new Dictionary<string, OpenApiMediaType>
            {
                [ProblemMediaType] = new OpenApiMediaType
                {
                    Schema = new OpenApiSchemaReference(ProblemSchema, document),
                    Example = ExampleOf(kinds[0]),
                },
            },
        };
        if (kinds[0].Status is 429 or 503)
        {
            response.Headers = new Dictionary<string, IOpenApiHeader>
            {
                ["Retry-After"] = Header("Seconds, at least the t of RateLimit."),
            };
        }
        return response;
    }

    private static JsonObject ExampleOf(ProblemKind kind) => new()
    {
        ["type"] = kind.Type,
        ["title"] = kind.Title,
        ["status"] = kind.Status,
        ["detail"] = kind.Advice,
        ["job"] = "0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11",
    };

    private static OpenApiSchema DescribeProblem() => new()
    {
        Type = JsonSchemaType.Object,
        Description = "A problem as RFC 9457 has it.",
        Required = new HashSet<string> { "type", "title", "status", "detail", "job" },
        Properties = new Dictionary<string, IOpenApiSchema>
        {
            ["type"] = Schemas.Text("Stable name of the kind of problem.", ProblemKinds.All.Select(kind => kind.Type)),
            ["title"] = Schemas.Text("The kind of problem, for a person."),
            ["status"] = Schemas.Whole("The HTTP status."),
            ["detail"] = Schemas.Text("What is wrong here and what to do."),
            ["parameter"] = Schemas.Text("The query parameter at fault, if one is."),
            ["allowed"] = Schemas.Text("What that parameter may hold."),
            ["job"] = Schemas.Text("The request's id, as in Millrace-Job."),
        },
    };

    private static OpenApiHeader Header(string description) =>
        new() { Description = description, Schema = Schemas.Text() };
}
