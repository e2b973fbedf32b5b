using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>
/// Builds the OpenAPI document from the catalogues that the service uses at run time: parameters from
/// <see cref="TransformParameters"/>, errors from <see cref="ProblemKinds"/> and media types from
/// <see cref="ImageFormats"/>.
/// </summary>
internal sealed class ApiDescription(ICallerSource callers) : IOpenApiDocumentTransformer
{
    private const string PresetDescription =
        "Comma-separated names of the tenant's presets, which are applied in order. Other parameters override them.";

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
        document.AddProblemSchema(ProblemKinds.All);
        // An empty security requirement means that no authentication is required.
        document.Security = callers is ApiKeyCallerSource
            ? [document.AddBearerScheme("key", "An API key, which starts with mr_.")]
            : [new()];
        document.Paths[ConvertEndpoint.Path] = new OpenApiPathItem
        {
            Operations = new() { [HttpMethod.Post] = DescribeConvert(document) },
        };
        return Task.CompletedTask;
    }

    /// <summary>Returns all of the edge's errors that have one of the given status codes.</summary>
    public static IEnumerable<ProblemKind> GetProblems(params int[] statuses) =>
        statuses.SelectMany(status => ProblemKinds.All.Where(kind => kind.Status == status));

    /// <summary>Returns the schema of a JSON object whose properties are transform parameters.</summary>
    public static OpenApiSchema DescribeTransformObject() => Schemas.Object(
    [
        .. TransformParameters.All.Select(parameter => (parameter.Name, (IOpenApiSchema)DescribeProperty(parameter))),
        (PresetParser.Parameter, Schemas.Text(PresetDescription)),
    ]);

    private static OpenApiSchema DescribeProperty(TransformParameter parameter)
    {
        var schema = CreateSchema(parameter);
        schema.Description = Describe(parameter).Description;
        return schema;
    }

    private static OpenApiOperation DescribeConvert(OpenApiDocument document) => new()
    {
        OperationId = "convertImage",
        Summary = "Convert an image",
        Description = "Resizes, crops or re-encodes the image in the request body and returns the result. Without "
            + "parameters, the image is auto-oriented, stripped of metadata and returned in its source format.",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters =
        [
            .. TransformParameters.All.Select(Describe), Schemas.Query(PresetParser.Parameter, PresetDescription),
            .. DescribeHeaders(),
        ],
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
        return responses.WithProblems(document, ProblemKinds.All.Except(ExcludedProblems));
    }

    private static OpenApiResponse DescribeImage() => new()
    {
        Description = "The converted image.",
        Headers = new Dictionary<string, IOpenApiHeader>
        {
            ["ETag"] = Schemas.ResponseHeader(
                "A strong ETag that depends on the source image, the transform and the server build."),
            [RateHeaders.Policy] = Schemas.ResponseHeader(
                "The tenant's rate limit. The 'q' parameter is the number of requests allowed, and 'w' is the "
                + "time window in seconds. Sent only to clients that use an API key."),
            [RateHeaders.Remaining] = Schemas.ResponseHeader(
                "The remaining quota. The 'r' parameter is the number of requests left, and 't' is the number of "
                + "seconds for which that number applies."),
            ["Server-Timing"] = Schemas.ResponseHeader(
                "The duration of each processing stage (auth, admit, read, queue, convert) and the total, in "
                + "milliseconds."),
            [ProblemWriter.JobHeader] = Schemas.ResponseHeader("The request ID, a version 7 UUID."),
            ["Vary"] = Schemas.ResponseHeader(
                "Contains 'Accept' if the output format was chosen based on the request's Accept header."),
            [ConvertEndpoint.DamagedHeader] = Schemas.ResponseHeader(
                "Set to true if the source image had missing or corrupt pixel data."),
            [ConvertEndpoint.WarningHeader] = Schemas.ResponseHeader(
                "Comma-separated codes of the source features that are missing from the result, such as "
                + "svg-foreign-object."),
        },
        Content = ImageFormats.OutputFormats.ToDictionary(
            format => format.MediaType(), _ => new OpenApiMediaType { Schema = Schemas.Binary() }),
    };
}
