using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Core.Jobs;
using Millrace.Edge.Api.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Imaging.Formats;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Jobs;

/// <summary>Adds the job endpoints to the OpenAPI document.</summary>
internal sealed class JobsDescription : IOpenApiDocumentTransformer
{
    private const string JobSchema = "Job";

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.AddSchema(JobSchema, DescribeJob(document));
        document.AddOperation(JobResponse.Path, HttpMethod.Post, DescribeSubmit(document));
        document.AddOperation(JobResponse.Path, HttpMethod.Get, DescribeList(document));
        document.AddOperation(JobResponse.Path + "/{id}", HttpMethod.Get, DescribeGet(document));
        document.AddOperation(JobResponse.Path + "/{id}/status", HttpMethod.Get, DescribeStatus(document));
        document.AddOperation(JobResponse.Path + "/{id}", HttpMethod.Delete, DescribeCancel(document));
        document.AddOperation(
            JobResponse.Path + "/{id}/result", HttpMethod.Get, DescribeResult(document, isNamed: false));
        document.AddOperation(JobResponse.Path + "/{id}/result/{name}", HttpMethod.Get,
            DescribeResult(document, isNamed: true));
        document.AddOperation(UploadEndpoint.Path, HttpMethod.Post, DescribeUpload(document));
        AddPreference(document);
        return Task.CompletedTask;
    }

    // Documents the Prefer header, which turns a conversion request into a job.
    private static void AddPreference(OpenApiDocument document)
    {
        var convert = document.Paths[ConvertEndpoint.Path].Operations![HttpMethod.Post];
        // The 202 response is documented only on the jobs endpoint. Client generators allow one response type per
        // operation, and this operation returns an image.
        convert.Parameters!.Add(Header("Prefer", "Set to respond-async to convert the image as a durable job. The "
            + $"response is then the same as for {JobResponse.Path}."));
    }

    private static OpenApiOperation DescribeSubmit(OpenApiDocument document)
    {
        var convert = document.Paths[ConvertEndpoint.Path].Operations![HttpMethod.Post];

        // Client generators support one body per operation, and most choose the first.
        var json = JsonContent(DescribeRequest(document));
        return new OpenApiOperation
        {
            OperationId = "submitJob",
            Summary = "Submit a durable conversion job",
            Description = "A 202 response guarantees that the job is processed even if a machine fails. Poll the "
                + "job's status URL or use a webhook to get the outcome. Send either the image as the body with "
                + "the transform in the query string, or a JSON body with a source and one or more transforms.",
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters =
            [
                .. convert.Parameters!.Where(parameter => parameter.In == ParameterLocation.Query)
                    .Select(RemoveExample),
                Query(JobRequest.KeepField,
                    "Retention period of the source image and results, in seconds. Default: one day.", Integer()),
                Query(JobRequest.WebhookField, "The URL or endpoint name to notify when the job finishes."),
                .. SubmitHeaders(),
            ],
            RequestBody = new OpenApiRequestBody
            {
                Required = true,
                Content = json.Concat(convert.RequestBody!.Content!).ToDictionary(),
            },
            Responses = DescribeResponses(document, [400, 403, 404, 408, 409, 413, 415, 422, 503],
                ("200", Job(document,
                    "The job finished within the requested wait time, or the idempotency key matches a finished job.")),
                ("202", Job(document, "The job was accepted. Poll its status URL after the Retry-After delay."))),
        };
    }

    // Interactive API clients send the examples, but a JSON request must not have query parameters.
    private static IOpenApiParameter RemoveExample(IOpenApiParameter parameter)
    {
        var copy = (OpenApiParameter)parameter.CreateShallowCopy();
        copy.Example = null;
        return copy;
    }

    private static OpenApiSchemaReference DescribeRequest(OpenApiDocument document)
    {
        var transform = document.AddSchema("Transform", new OpenApiSchema
        {
            Description = "A transform, as a JSON object or as a query string such as width=300&format=webp.",
            OneOf = [document.AddSchema("TransformParameters", ApiDescription.DescribeTransformObject()), Text()],
        });
        return document.AddSchema("JobRequest", DescribeRequest(transform));
    }

    private static OpenApiSchema DescribeRequest(IOpenApiSchema transform) => Object(
        ("source", Text("The source image: original:///PATH, upload:ID, s3://bucket/key, or an allowed URL.")),
        (JobRequest.WatermarkField, Text("The image for transforms that have watermark=upload, as original:///PATH.")),
        ("transform", transform),
        ("transforms", new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Description = $"Up to {JobRecord.TransformsMax} transforms, keyed by name. Each name consists of "
                + $"{JobTransform.NameAllowed}. Cannot be combined with 'transform'.",
            AdditionalProperties = transform,
        }),
        (JobRequest.WebhookField, Text("The URL or endpoint name to notify when the job finishes.")),
        (JobRequest.KeepField, Integer("Retention period of the source image and results, in seconds.")))
        .WithRequired("source");

    private static IEnumerable<IOpenApiParameter> SubmitHeaders() =>
    [
        Header(IdempotencyKey.Name, "A unique key, such as a UUID. For 24 hours, requests with the same key and "
            + "payload return the same job. Each region has its own keys."),
        Header("Prefer", "Set to wait=N to wait up to N seconds for the job to finish."),
    ];

    private static OpenApiOperation DescribeList(OpenApiDocument document) => new()
    {
        OperationId = "listJobs",
        Summary = "List jobs, newest first",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters =
        [
            Query("limit", "Maximum number of jobs to return. Range: 1 to 100. Default: 20.", Integer()),
            Query("cursor", "The value of 'next' from the previous response."),
        ],
        Responses = DescribeResponses(document, [400, 503],
            ("200", Json("A page of jobs.", Object(
                ("jobs", List(new OpenApiSchemaReference(JobSchema, document))),
                ("next", NextCursor())).WithRequired("jobs", "next")))),
    };

    private static OpenApiOperation DescribeGet(OpenApiDocument document) => new()
    {
        OperationId = "getJob",
        Summary = "Get a job, or a redirect to its result",
        Description = "To poll a job from a client that follows redirects, use getJobStatus instead.",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters =
        [
            InPath("id", "The job ID."),
            Header("Prefer", "Set to wait=N to wait up to N seconds for the job to finish."),
        ],
        Responses = DescribeResponses(document, [404, 503],
            ("200", Job(document, "The job.")),
            ("303", Job(document, "Redirects to the result if the job succeeded with a single result and the Accept "
                + "header does not include application/json."))),
    };

    private static OpenApiOperation DescribeStatus(OpenApiDocument document) => new()
    {
        OperationId = "getJobStatus",
        Summary = "Get a job",
        Description = "Returns the job as JSON in every state. Until the job has finished, the Retry-After header "
            + "contains the delay before the next poll.",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters = DescribeGet(document).Parameters,
        Responses = DescribeResponses(document, [404, 503], ("200", Job(document, "The job."))),
    };

    private static OpenApiOperation DescribeCancel(OpenApiDocument document) => new()
    {
        OperationId = "cancelJob",
        Summary = "Cancel a job that has not started",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters = [InPath("id", "The job ID.")],
        Responses = DescribeResponses(document, [404, 409, 503], ("200", Job(document, "The job was canceled."))),
    };

    private static OpenApiOperation DescribeResult(OpenApiDocument document, bool isNamed) => new()
    {
        OperationId = isNamed ? "getNamedResult" : "getResult",
        Summary = isNamed ? "Download a job result by name" : "Download the result of a job with a single transform",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters =
        [
            InPath("id", "The job ID."),
            .. isNamed ? [InPath("name", "The transform name.")] : Array.Empty<IOpenApiParameter>(),
            Header("Range", "A single byte range."),
            Header("If-None-Match", "The ETags of the client's cached copies."),
        ],
        Responses = DescribeResponses(document, [404, 409, 410, 416, 422, 503],
            ("200", Image("The converted image.")),
            ("206", Image("The requested byte range of the image.")),
            ("304", new OpenApiResponse { Description = "The client's cached copy is up to date." })),
    };

    private static OpenApiOperation DescribeUpload(OpenApiDocument document) => new()
    {
        OperationId = "upload",
        Summary = "Upload a source image for later jobs",
        Tags = new HashSet<OpenApiTagReference>(),
        RequestBody = new OpenApiRequestBody
        {
            Required = true,
            Content = new Dictionary<string, OpenApiMediaType>
            {
                ["application/octet-stream"] = new OpenApiMediaType { Schema = Binary() },
                ["image/*"] = new OpenApiMediaType { Schema = Binary() },
            },
        },
        Responses = DescribeResponses(document, [400, 408, 411, 413, 415, 503],
            ("201", Json("The image was stored.", Object(
                ("id", Text()), ("source", Text("The upload's identifier (upload:ID), for use as a job's source.")),
                ("bytes", Integer()),
                ("sha256", Text()),
                ("expiresAt", Time())).WithRequired("id", "source", "bytes", "sha256", "expiresAt")))),
    };

    private static OpenApiSchema DescribeJob(OpenApiDocument document) => Object(
        ("id", Text("The job ID, a version 7 UUID.")),
        ("state", Text(null, Enum.GetValues<JobState>().Select(state => state.Name()))),
        ("region", Text("The region that stores the job. Omitted if the installation has no region records.")),
        ("href", Text("The URL path of the job.")),
        ("url", Text("The absolute URL of the job. Included together with 'region'.")),
        ("statusHref", Text("The URL path that returns the job as JSON in every state.")),
        ("acceptedAt", Time()),
        ("expiresAt", Time("The time until which the source image and results are retained.")),
        ("finishedAt", Time("The time at which the job finished. Omitted until the job has finished.")),
        ("attempts", Integer("The number of times the job was started. Omitted until the job has finished.")),
        ("webhook", Text("The URL or endpoint name to notify when the job finishes.")),
        ("source", Object(DescribeImageProperties())),
        ("results", List(DescribeJobResult(document))))
            .WithRequired("id", "state", "href", "acceptedAt", "expiresAt", "source", "results");

    private static OpenApiSchema DescribeJobResult(OpenApiDocument document) => Object(
    [
        ("name", Text("The transform name.")),
        ("transform", Text("The transform in canonical form.")),
        ("href", Text("The URL path of the result. Included only while the result is available.")),
        ("url", Text("The absolute URL of the result. Included with 'href' if the job has a 'region'.")),
        .. DescribeImageProperties(),
        ("damaged", Flag("True if the source image had missing or corrupt pixel data.")),
        ("warnings", Text("Comma-separated codes of the source features that are missing from the result.")),
        ("etag", Text()),
        ("problem", new OpenApiSchemaReference(ProblemDescription.SchemaName, document)),
    ]).WithRequired("name", "transform");

    private static (string, IOpenApiSchema)[] DescribeImageProperties() =>
    [
        ("type", Text("The media type of the image.")), ("bytes", Integer()), ("width", Integer()),
        ("height", Integer()),
        ("frames", Integer()), ("sha256", Text()),
    ];

    private static OpenApiResponses DescribeResponses(
        OpenApiDocument document, int[] errorStatuses, params (string Status, IOpenApiResponse Answer)[] answers)
    {
        var responses = new OpenApiResponses();
        foreach (var (status, answer) in answers) responses[status] = answer;
        return responses.WithProblems(document, ApiDescription.GetProblems(errorStatuses));
    }

    private static OpenApiResponse Job(OpenApiDocument document, string description) =>
        Json(description, new OpenApiSchemaReference(JobSchema, document));

    private static OpenApiResponse Image(string description) => new()
    {
        Description = description,
        Content = ImageFormats.OutputFormats.ToDictionary(
            format => format.MediaType(), _ => new OpenApiMediaType { Schema = Binary() }),
    };
}
