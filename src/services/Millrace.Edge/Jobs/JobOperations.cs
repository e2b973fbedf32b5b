using Microsoft.OpenApi;
using Millrace.Edge.Api.Operations;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Jobs;

/// <summary>The operations of durable jobs.</summary>
internal static class JobOperations
{
    private static readonly OpenApiParameter Id = InPath("id", "The job ID.");

    private static readonly OpenApiParameter Wait =
        Header("Prefer", "Set to wait=N to wait up to N seconds for the job to finish.");

    // The 202 response is documented only on the jobs endpoint. Client generators allow one response type per
    // operation, and this operation returns an image.
    public static Operation Convert => ConvertOperations.Convert with
    {
        Parameters = ConvertOperations.Convert.Parameters.Append(Header(
            "Prefer", "Set to respond-async to convert the image as a durable job. The response is then the same as "
            + $"for {JobResponse.Path}.")),
    };

    public static Operation ConvertSource =>
        WithSource(ConvertOperations.Convert, "convertSource", "Convert a stored or remote image");

    public static Operation DescribeSource =>
        WithSource(ConvertOperations.Info, "describeSource", "Get the metadata of a stored or remote image");

    public static Operation Submit => new(
        "submitJob", "Submit a durable conversion job",
        Job(200, "The job finished within the requested wait time, or the idempotency key matches a finished job."),
        Job(202, "The job was accepted. Poll its status URL after the Retry-After delay."))
    {
        Description = "A 202 response guarantees that the job is processed even if a machine fails. Poll the "
            + "job's status URL or use a webhook to get the outcome. Send either the image as the body with "
            + "the transform in the query string, or a JSON body with a source and one or more transforms.",
        Parameters = ConvertOperations.Query.Select(RemoveExample).Concat(
        [
            Query(JobRequest.KeepField,
                "Retention period of the source image and results, in seconds. Default: one day.", Integer()),
            Query(JobRequest.WebhookField, "The URL or endpoint name to notify when the job finishes."),
            Header(IdempotencyKey.Name, "A unique key, such as a UUID. For 24 hours, requests with the same key and "
                + "payload return the same job. Each region has its own keys."),
            Wait,
        ]),
        ValidatesOwnQuery = true,

        // Client generators support one body per operation, and most choose the first.
        Body = document => new()
        {
            Required = true,
            Content = JsonContent(DescribeRequest(document)).Concat(ConvertOperations.DescribeBody().Content!)
                .ToDictionary(),
        },
        Problems = ProblemKinds.WithStatus(400, 403, 404, 408, 409, 413, 415, 422, 500, 503),
    };

    public static Operation ListJobs => new(
        "listJobs", "List jobs, newest first", new Response(200, "A page of jobs.", typeof(JobListing)))
    {
        Parameters = [.. TimeRange.Describe("acceptance"), .. JobEndpoint.Pages.Describe("jobs")],
        Problems = ProblemKinds.WithStatus(400, 503),
    };

    public static Operation Get => new(
        "getJob", "Get a job, or a redirect to its result", Job(200, "The job."),
        Job(303, "Redirects to the result if the job succeeded with a single result and the Accept header does not "
            + "include application/json."))
    {
        Description = "To poll a job from a client that follows redirects, use getJobStatus instead.",
        Parameters = [Id, Wait],
        Problems = ProblemKinds.WithStatus(404, 503),
    };

    public static Operation GetStatus => new("getJobStatus", "Get a job", Job(200, "The job."))
    {
        Description = "Returns the job as JSON in every state. Until the job has finished, the Retry-After header "
            + "contains the delay before the next poll.",
        Parameters = [Id, Wait],
        Problems = ProblemKinds.WithStatus(404, 503),
    };

    public static Operation Cancel =>
        new("cancelJob", "Cancel a job that has not started", Job(200, "The job was canceled."))
        {
            Parameters = [Id],
            Problems = ProblemKinds.WithStatus(404, 409, 503),
        };

    public static Operation GetResult => Download("getResult", "Download the result of a job with a single transform");

    public static Operation GetNamedResult =>
        Download("getNamedResult", "Download a job result by name", InPath("name", "The transform name."));

    public static Operation Upload => new(
        "upload", "Upload a source image for later jobs",
        new Response(201, "The image was stored.", typeof(UploadedSource)))
    {
        Body = _ => new() { Required = true, Content = FileContent("application/octet-stream", "image/*") },
        Problems = ProblemKinds.WithStatus(400, 408, 411, 413, 415, 429, 503),
    };

    private static Operation WithSource(Operation upload, string name, string summary) => upload with
    {
        Name = name,
        Summary = summary,
        Description = $"Works like {upload.Name}, but reads the image from a source. The result is not cached.",
        Parameters = upload.Parameters.Prepend(Query(
            NamedSourceEndpoint.Parameter, "original:///PATH, upload:ID, or the URL of an allowed source.",
            isRequired: true)),
        Body = null,
        Problems = upload.Problems.Union(
            [.. ProblemKinds.ForNamedSource, ProblemKinds.StoreUnavailable, OriginalProblems.StoreDamaged]),
    };

    private static Response Job(int status, string description) => new(status, description, typeof(JobDto));

    private static Operation Download(string name, string summary, params OpenApiParameter[] path) => new(
        name, summary, ConvertOperations.Image(200, "The converted image."),
        ConvertOperations.Image(206, "The requested byte range of the image."),
        new(304, "The client's cached copy is up to date."))
    {
        Parameters =
        [
            Id, .. path, Header("Range", "A single byte range."),
            Header("If-None-Match", "The ETags of the client's cached copies."),
        ],
        Problems = ProblemKinds.WithStatus(404, 409, 410, 416, 422, 503),
    };

    // Interactive API clients send the examples, but a JSON request must not have query parameters.
    private static OpenApiParameter RemoveExample(OpenApiParameter parameter)
    {
        parameter.Example = null;
        return parameter;
    }

    // The schema of TransformDto cannot be generated, because the record has a converter.
    private static IOpenApiSchema DescribeRequest(OpenApiDocument document)
    {
        document.AddSchema("Transform", new OpenApiSchema
        {
            Description = "A transform, as a JSON object or as a query string such as width=300&format=webp.",
            OneOf = [document.AddSchema("TransformParameters", ConvertOperations.DescribeTransformObject()), Text()],
        });
        return RecordSchemas.GetSchema(document, typeof(JobRequestDto));
    }
}
