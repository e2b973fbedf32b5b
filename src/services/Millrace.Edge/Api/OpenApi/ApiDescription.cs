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
/// Builds the OpenAPI document from the catalogues that the service uses at run time: parameters from
/// <see cref="TransformParameters"/>, errors from <see cref="ProblemKinds"/> and media types from
/// <see cref="ImageFormats"/>.
/// </summary>
internal sealed class ApiDescription(ICallerSource callers) : IOpenApiDocumentTransformer
{
    /// <summary>The name of the error response schema.</summary>
    public const string ProblemSchema = "Problem";
    private const string KeyScheme = "key";
    private const string ProblemMediaType = "application/problem+json";

    /// <summary>The errors that the convert endpoint never returns.</summary>
    private static readonly ProblemKind[] ExcludedProblems =
        [
            ProblemKinds.NotFound, ProblemKinds.LedgerUnavailable, ProblemKinds.PartNotReady,
            ProblemKinds.NotProgressing, ProblemKinds.TrialFailed,
            .. ProblemKinds.JobProblems,
        ];

    /// <summary>
    /// The parameters that get an OpenAPI example. Interactive API clients send all examples in one request, and the
    /// examples of all parameters together would conflict.
    /// </summary>
    private static readonly string[] ExampleParameters = ["width", "format"];

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new()
        {
            Title = "Millrace",
            Version = "v1",
            Description = "Resizes and converts images. Every response includes a job ID in the Millrace-Job header. "
                + "Errors use application/problem+json (RFC 9457) with a stable type.",
            License = new() { Name = "Apache-2.0", Identifier = "Apache-2.0" },
        };
        // Remove the trailing slash, because paths already start with one.
        foreach (var server in document.Servers ?? []) server.Url = server.Url?.TrimEnd('/');
        document.Components ??= new();
        document.Components.Schemas ??= new Dictionary<string, IOpenApiSchema>();
        document.Components.Schemas[ProblemSchema] = DescribeProblem();
        // An empty security requirement means that no authentication is required.
        document.Security = [new()];
        if (callers is ApiKeyCallerSource) DescribeKeys(document);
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
            Description = "An API key, which starts with mr_.",
        };
        document.Security = [new() { [new OpenApiSecuritySchemeReference(KeyScheme, document)] = [] }];
    }

    private static OpenApiOperation DescribeConvert(OpenApiDocument document) => new()
    {
        OperationId = "convertImage",
        Summary = "Convert an image",
        Description = "Resizes, crops or re-encodes the image in the request body and returns the result. Without "
            + "parameters, the image is auto-oriented, stripped of metadata and returned in its source format.",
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
        Schema = CreateSchema(parameter),
        Example = ExampleParameters.Contains(parameter.Name) ? CreateExample(parameter) : null,
    };

    private static OpenApiSchema CreateSchema(TransformParameter parameter) => parameter.Range is not { } range
        ? parameter.Choices is ["true", "false", ..] ? Schemas.Flag() : Schemas.Text(null, parameter.Choices)
        : new OpenApiSchema
        {
            Type = range.IsWhole ? JsonSchemaType.Integer : JsonSchemaType.Number,
            Minimum = range.Min.ToString(CultureInfo.InvariantCulture),
            Maximum = range.Max.ToString(CultureInfo.InvariantCulture),
        };

    private static JsonNode CreateExample(TransformParameter parameter) => parameter.Range is { IsWhole: true }
        ? int.Parse(parameter.Example, CultureInfo.InvariantCulture)
        : parameter.Example;

    private static IEnumerable<OpenApiParameter> DescribeHeaders() =>
    [
        Schemas.Header("If-None-Match",
            "ETags of results that the client already has. If one matches, the server returns 304 without converting "
            + "the image."),
    ];

    private static OpenApiRequestBody DescribeBody() => new()
    {
        Required = true,
        Description = $"The source image. Supported formats: {ImageFormats.Titles}. The format is detected from the "
            + "file content, not from the declared content type.",
        Content = new Dictionary<string, OpenApiMediaType>
        {
            ["application/octet-stream"] = new OpenApiMediaType { Schema = Schemas.Binary() },
            ["image/*"] = new OpenApiMediaType { Schema = Schemas.Binary() },
            ["multipart/form-data"] = new OpenApiMediaType
            {
                // Without explicit encodings, client generators treat the body as an object instead of a file upload.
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
                        ["file"] = Schemas.Binary("The source image."),
                        ["watermark"] = Schemas.Binary(
                            "The watermark image. Allowed only with the watermark parameter."),
                    },
                },
            },
        },
    };

    private static OpenApiResponses DescribeResponses(OpenApiDocument document)
    {
        // The 304 response is documented on the If-None-Match header instead. Listing it here makes generated clients
        // return no value.
        var responses = new OpenApiResponses { ["200"] = DescribeImage() };
        foreach (var kinds in ProblemKinds.All.Except(ExcludedProblems).GroupBy(kind => kind.Status))
        {
            responses[$"{kinds.Key}"] = DescribeProblems([.. kinds], document);
        }
        return responses;
    }

    private static OpenApiResponse DescribeImage() => new()
    {
        Description = "The converted image.",
        Headers = new Dictionary<string, IOpenApiHeader>
        {
            ["ETag"] = Header("A strong ETag, which is the same for the same source image, transform and build."),
            [RateHeaders.Policy] = Header(
                "The tenant's rate limit: q requests per w seconds. Sent only to clients that use an API key."),
            [RateHeaders.Remaining] = Header("The remaining quota: at most r requests in the next t seconds."),
            ["Server-Timing"] = Header(
                "The durations of auth, admit, read, queue, convert and total, in milliseconds."),
            [ProblemWriter.JobHeader] = Header("The request ID, a version 7 UUID."),
            ["Vary"] = Header("Set to Accept if the output format was selected from the Accept header."),
            [ConvertEndpoint.DamagedHeader] = Header(
                "Set to true if the source image had missing or corrupt pixel data."),
        },
        Content = ImageFormats.OutputFormats.ToDictionary(
            format => format.MediaType(), _ => new OpenApiMediaType { Schema = Schemas.Binary() }),
    };

    /// <summary>Describes the error responses for one status code.</summary>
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
                    Example = CreateExample(kinds[0]),
                },
            },
        };
        if (kinds[0].Status is 429 or 503)
        {
            response.Headers = new Dictionary<string, IOpenApiHeader>
            {
                ["Retry-After"] = Header(
                    "The number of seconds to wait before retrying. At least the t value of the RateLimit header."),
            };
        }
        return response;
    }

    private static JsonObject CreateExample(ProblemKind kind) => new()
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
        Description = "An error response in the RFC 9457 problem details format.",
        Required = new HashSet<string> { "type", "title", "status", "detail", "job" },
        Properties = new Dictionary<string, IOpenApiSchema>
        {
            ["type"] = Schemas.Text("A stable URI that identifies the error type.",
                ProblemKinds.All.Select(kind => kind.Type)),
            ["title"] = Schemas.Text("A human-readable summary of the error type."),
            ["status"] = Schemas.Integer("The HTTP status code."),
            ["detail"] = Schemas.Text("An explanation of this error and how to resolve it."),
            ["parameter"] = Schemas.Text("The invalid query parameter, if any."),
            ["allowed"] = Schemas.Text("The allowed values for that parameter."),
            ["job"] = Schemas.Text("The request ID, which is also in the Millrace-Job header."),
        },
    };

    private static OpenApiHeader Header(string description) =>
        new() { Description = description, Schema = Schemas.Text() };
}
