using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.Operations;

/// <summary>
/// The operations that take an image as their body. Their parameters, errors and media types come from the catalogues
/// that the service uses at run time.
/// </summary>
internal static class ConvertOperations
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

    private static readonly (string, string)[] ImageHeaders =
    [
        ("ETag",
            "A strong ETag that depends on the source image, the transform and the server build."),
        (RateHeaders.Policy,
            "The tenant's rate limit. The 'q' parameter is the number of requests allowed, and 'w' is the "
            + "time window in seconds. Sent only to clients that use an API key."),
        (RateHeaders.Remaining,
            "The remaining quota. The 'r' parameter is the number of requests left, and 't' is the number of "
            + "seconds for which that number applies."),
        ("Server-Timing",
            "The duration of each processing stage (auth, admit, read, queue, convert) and the total, in "
            + "milliseconds."),
        (ProblemWriter.JobHeader, "The request ID, a version 7 UUID."),
        ("Vary",
            "Contains 'Accept' if the output format was chosen based on the request's Accept header."),
        (ConvertEndpoint.DamagedHeader,
            "Set to true if the source image had missing or corrupt pixel data."),
        (ConvertEndpoint.WarningHeader,
            "Comma-separated codes of the source features that are missing from the result, such as "
            + "svg-foreign-object."),
    ];

    /// <summary>The query parameters of a transform. They are created only when the document is built.</summary>
    public static IEnumerable<OpenApiParameter> Query => TransformParameters.All.Select(Describe)
        .Append(Schemas.Query(PresetParser.Parameter, PresetDescription));

    // The 304 response is documented on the If-None-Match header instead. Listing it makes generated clients return no
    // value.
    public static Operation Convert => new(
        "convertImage", "Convert an image", Image(200, "The converted image.") with { Headers = ImageHeaders })
    {
        Description = "Resizes, crops or re-encodes the image in the request body and returns the result. Without "
            + "parameters, the image is auto-oriented, stripped of metadata and returned in its source format.",
        Parameters = Query.Append(Schemas.Header("If-None-Match",
            "ETags of results that the client already has. If one matches, the server returns 304 without converting "
            + "the image.")),
        ValidatesOwnQuery = true,
        Body = _ => DescribeBody(),
        Problems = ProblemKinds.All.Except(ExcludedProblems),
    };

    public static Operation Info => Convert with
    {
        Name = "tellImage",
        Summary = "Get image metadata",
        Description = "Returns the size, format, metadata, colors and checksums of the image in the request body "
            + "as JSON. The response has the same format as the response to an /info/ URL.",
        Parameters = InfoOptions.All.Where(option => option.IsSupported)
            .Select(option => Schemas.Query(option.Name, $"{option.Description} Use {option.Arguments}.")),
        Responses =
        [
            new(200, "The requested image metadata.")
            {
                Content = _ => Schemas.JsonContent(new OpenApiSchema { Type = JsonSchemaType.Object }),
            },
        ],
    };

    /// <summary>Describes a response that is an image in any output format.</summary>
    public static Response Image(int status, string description) => new(status, description)
    {
        Content = _ => Schemas.FileContent(ImageFormats.OutputFormats.Select(ImageFormats.MediaType)),
    };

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

    public static OpenApiRequestBody DescribeBody() => new()
    {
        Required = true,
        Description = $"The source image. Supported formats: {ImageFormats.Titles}. The format is detected from the "
            + "file content, not from the declared content type.",
        Content = new Dictionary<string, IOpenApiMediaType>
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
}
