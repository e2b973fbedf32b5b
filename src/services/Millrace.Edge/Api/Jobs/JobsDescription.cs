using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Core.Jobs;
using Millrace.Edge.Api.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using static Millrace.Edge.Api.OpenApi.Schemas;

namespace Millrace.Edge.Api.Jobs;

/// <summary>Adds the addresses of jobs to the OpenAPI document.</summary>
internal sealed class JobsDescription : IOpenApiDocumentTransformer
{
    private const string JobSchema = "Job";

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Components ??= new();
        document.Components.Schemas ??= new Dictionary<string, IOpenApiSchema>();
        document.Components.Schemas[JobSchema] = DescribeJob(document);
        Add(document, JobAnswer.Path, HttpMethod.Post, DescribeSubmit(document));
        Add(document, JobAnswer.Path, HttpMethod.Get, DescribeList(document));
        Add(document, JobAnswer.Path + "/{id}", HttpMethod.Get, DescribeGet(document));
        Add(document, JobAnswer.Path + "/{id}", HttpMethod.Delete, DescribeCancel(document));
        Add(document, JobAnswer.Path + "/{id}/result", HttpMethod.Get, DescribeResult(document, isNamed: false));
        Add(document, JobAnswer.Path + "/{id}/result/{name}", HttpMethod.Get, DescribeResult(document, isNamed: true));
        Add(document, UploadEndpoint.Path, HttpMethod.Post, DescribeUpload(document));
        AddPreference(document);
        return Task.CompletedTask;
    }

    private static void Add(OpenApiDocument document, string path, HttpMethod method, OpenApiOperation operation)
    {
        if (!document.Paths.TryGetValue(path, out var item)) document.Paths[path] = item = new OpenApiPathItem();
        ((OpenApiPathItem)item).AddOperation(method, operation);
    }

    // A conversion that prefers not to wait becomes a job.
    private static void AddPreference(OpenApiDocument document)
    {
        var convert = document.Paths[ConvertEndpoint.Path].Operations![HttpMethod.Post];
        // Its 202 is described there alone: generators of clients give an address one type of answer, and this one's is
        // an image.
        convert.Parameters!.Add(Header("Prefer", "respond-async has the image converted as a durable job, and answers "
            + $"as {JobAnswer.Path} does."));
    }

    private static OpenApiOperation DescribeSubmit(OpenApiDocument document)
    {
        var convert = document.Paths[ConvertEndpoint.Path].Operations![HttpMethod.Post];
        return new OpenApiOperation
        {
            OperationId = "submitJob",
            Summary = "Have an image converted, durably",
            Description = "202 means that it will be done, whichever machine is lost: fetch the end at Location, or "
                + "have it sent to a webhook. The image is the body, with the transform in the query; or JSON names "
                + "a source and one or many transforms.",
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters =
            [
                .. convert.Parameters!.Where(parameter => parameter.In == ParameterLocation.Query),
                Query(JobRequest.KeepField, "How long source and results are kept, seconds. Default: a day.", Whole()),
                Query(JobRequest.WebhookField, "Where the end is told."),
                .. SubmitHeaders(),
            ],
            RequestBody = new OpenApiRequestBody
            {
                Required = true,
                Content = new Dictionary<string, OpenApiMediaType>(convert.RequestBody!.Content!)
                {
                    ["application/json"] = new OpenApiMediaType { Schema = DescribeRequest() },
                },
            },
            Responses = Answers(document, [400, 403, 404, 408, 409, 413, 415, 422, 503],
                ("200", Job(document, "The job has ended: it was waited for, or the key stands for it.")),
                ("202", Job(document, "Accepted. Location is the job, Retry-After when to look."))),
        };
    }

    private static OpenApiSchema DescribeRequest() => Object(
        ("source", Text("upload:ID of an earlier upload, s3://bucket/key, or a URL of an allowed source.")),
        ("transform", Text("A query string, or an object of its parameters; one of it and transforms.")),
        ("transforms", new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Description = $"Up to {JobRecord.TransformsMax} names, each with a transform; a name is "
                + $"{JobTransform.NameAllowed}.",
            AdditionalProperties = Text("As transform."),
        }),
        (JobRequest.WebhookField, Text("Where the end is told.")),
        (JobRequest.KeepField, Whole("How long source and results are kept, seconds."))).Having("source");

    private static IEnumerable<IOpenApiParameter> SubmitHeaders() =>
    [
        Header(IdempotencyKey.Name, "A string in double quotes; the same key and payload give the same job for a day."),
        Header("Prefer", "wait=N holds the answer until the job has ended, or N seconds."),
    ];

    private static OpenApiOperation DescribeList(OpenApiDocument document) => new()
    {
        OperationId = "listJobs",
        Summary = "List jobs, newest first",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters = [Query("limit", "1 to 100; default 20.", Whole()), Query("cursor", "next of the answer before.")],
        Responses = Answers(document, [400, 503],
            ("200", Json("A page.", Object(
                ("jobs", List(new OpenApiSchemaReference(JobSchema, document))),
                ("next", Next())).Having("jobs", "next")))),
    };

    private static OpenApiOperation DescribeGet(OpenApiDocument document) => new()
    {
        OperationId = "getJob",
        Summary = "Look at a job",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters =
        [
            InPath("id", "The job."),
            Header("Prefer", "wait=N holds the answer until the job has ended, or N seconds."),
        ],
        Responses = Answers(document, [404, 503],
            ("200", Job(document, "The job.")),
            ("303", Job(document, "It succeeded, has one result, and Accept does not name application/json."))),
    };

    private static OpenApiOperation DescribeCancel(OpenApiDocument document) => new()
    {
        OperationId = "cancelJob",
        Summary = "Cancel a job that no worker has begun",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters = [InPath("id", "The job.")],
        Responses = Answers(document, [404, 409, 503], ("200", Job(document, "It is cancelled."))),
    };

    private static OpenApiOperation DescribeResult(OpenApiDocument document, bool isNamed) => new()
    {
        OperationId = isNamed ? "getNamedResult" : "getResult",
        Summary = isNamed ? "Fetch one of a job's results" : "Fetch the result of a job that has one",
        Tags = new HashSet<OpenApiTagReference>(),
        Parameters =
        [
            InPath("id", "The job."),
            .. isNamed ? [InPath("name", "Of the transform.")] : Array.Empty<IOpenApiParameter>(),
            Header("Range", "One range of bytes."),
            Header("If-None-Match", "ETags that the caller has."),
        ],
        Responses = Answers(document, [404, 409, 410, 416, 422, 503],
            ("200", Image("The result.")),
            ("206", Image("The part of it that Range asks for.")),
            ("304", new OpenApiResponse { Description = "The caller has it already." })),
    };

    private static OpenApiOperation DescribeUpload(OpenApiDocument document) => new()
    {
        OperationId = "upload",
        Summary = "Store an image for jobs to name",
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
        Responses = Answers(document, [400, 408, 411, 413, 415, 503],
            ("201", Json("It is stored.", Object(
                ("id", Text()), ("source", Text("upload:ID, for jobs to name.")), ("bytes", Whole()),
                ("sha256", Text()), ("expiresAt", Time())).Having("id", "source", "bytes", "sha256", "expiresAt")))),
    };

    private static OpenApiSchema DescribeJob(OpenApiDocument document) => Object(
        ("id", Text("UUID of version 7.")),
        ("state", Text(null, Enum.GetValues<JobState>().Select(state => state.Name()))),
        ("href", Text("Its address.")),
        ("acceptedAt", Time()),
        ("expiresAt", Time("Until when source and results are kept.")),
        ("finishedAt", Time("Once it has ended.")),
        ("attempts", Whole("Once it has ended.")),
        ("webhook", Text("Where the end is told.")),
        ("source", Object(OfImage())),
        ("results", List(DescribeJobResult(document))))
            .Having("id", "state", "href", "acceptedAt", "expiresAt", "source", "results");

    private static OpenApiSchema DescribeJobResult(OpenApiDocument document) => Object(
    [
        ("name", Text("Of the transform.")),
        ("transform", Text("What is done, in canonical form.")),
        ("href", Text("Where it is, once it is made.")),
        .. OfImage(),
        ("damaged", Flag("true where pixels of the source were missing.")),
        ("etag", Text()),
        ("problem", new OpenApiSchemaReference(ApiDescription.ProblemSchema, document)),
    ]).Having("name", "transform");

    private static (string, IOpenApiSchema)[] OfImage() =>
    [
        ("type", Text("Its media type.")), ("bytes", Whole()), ("width", Whole()), ("height", Whole()),
        ("frames", Whole()), ("sha256", Text()),
    ];

    private static OpenApiResponses Answers(
        OpenApiDocument document, int[] refusals, params (string Status, IOpenApiResponse Answer)[] answers)
    {
        var responses = new OpenApiResponses();
        foreach (var (status, answer) in answers) responses[status] = answer;
        foreach (var status in refusals)
        {
            var kinds = ProblemKinds.All.Where(kind => kind.Status == status).ToArray();
            responses[$"{status}"] = ApiDescription.DescribeProblems(kinds, document);
        }
        return responses;
    }

    private static OpenApiResponse Job(OpenApiDocument document, string description) =>
        Json(description, new OpenApiSchemaReference(JobSchema, document));

    private static OpenApiResponse Image(string description) => new()
    {
        Description = description,
        Content = ImageFormats.Written.ToDictionary(
            format => format.MediaType(), _ => new OpenApiMediaType { Schema = Binary() }),
    };
}
