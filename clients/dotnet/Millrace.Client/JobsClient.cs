using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;

namespace Millrace.Client;

/// <summary>Submits jobs, waits for them and downloads their results. Thread-safe.</summary>
public sealed class JobsClient
{
    private const string JobsPath = "v1/jobs";
    private const int GeneratedKeyLength = 32;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private readonly Transport _transport;

    internal JobsClient(Transport transport) => _transport = transport;

    /// <summary>Submits an image. Returns after the server has stored the image and the job.</summary>
    public async Task<Job> SubmitAsync(Stream image, JobRequest request, CancellationToken cancellationToken = default)
    {
        var body = await ImageBody.FromAsync(image, cancellationToken).ConfigureAwait(false);
        if (request.Transforms.Count == 1 && request.Transforms.TryGetValue(JobRequest.DefaultName, out var only))
        {
            var settings = QueryString.Create(("webhook", request.Webhook), ("keepSeconds", request.KeepSeconds));
            var query = QueryString.Join(only.ToString(), settings);
            return await SubmitOnceAsync(
                () => body.CreateRequest(HttpMethod.Post, $"{JobsPath}?{query}"), request, cancellationToken)
                .ConfigureAwait(false);
        }
        var upload = await _transport.GetJsonAsync(
            () => body.CreateRequest(HttpMethod.Post, "v1/uploads"), ClientJson.Default.UploadDto, isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
        return await SubmitAsync(upload.Source, request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Submits a job for a source such as <c>original:///photo.jpg</c> or an allowed HTTPS URL.</summary>
    public Task<Job> SubmitAsync(string source, JobRequest request, CancellationToken cancellationToken = default)
    {
        var transforms = request.Transforms.ToDictionary(pair => pair.Key, pair => pair.Value.ToString());
        var job = new JobDto(source, transforms, request.Webhook, request.KeepSeconds);
        return SubmitOnceAsync(
            () => ClientJson.CreatePost(JobsPath, job, ClientJson.Default.JobDto), request, cancellationToken);
    }

    /// <summary>Returns the current status of a job.</summary>
    public Task<Job> GetAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync(() => CreateRequest(HttpMethod.Get, id), cancellationToken);

    /// <summary>
    /// Waits until a job has finished, successfully or not. Use the cancellation token to limit the wait time.
    /// </summary>
    public async Task<Job> WaitAsync(Guid id, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            using var response = await _transport.SendAsync(
                () => CreateWaitRequest(id), isRepeatable: true, cancellationToken).ConfigureAwait(false);
            var job = await ResponseReader.ReadJsonAsync(response, ClientJson.Default.Job, cancellationToken)
                .ConfigureAwait(false);
            if (job.IsFinished) return job;
            var delay = ResponseReader.GetRetryAfter(response, _transport.Time) ?? PollInterval;
            await Task.Delay(delay, _transport.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Cancels a job. Fails with the code <c>job-begun</c> if processing has started.</summary>
    public Task<Job> CancelAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync(() => CreateRequest(HttpMethod.Delete, id), cancellationToken);

    /// <summary>Permanently removes a job with its images. Waits if a worker has started the job.</summary>
    public Task EraseAsync(Guid id, CancellationToken cancellationToken = default) => ErasureRequest.RunAsync(
        _transport, _ => new(HttpMethod.Post, $"v1/jobs/{id}:erase"), onWait: null, cancellationToken);

    /// <summary>Downloads a result of a finished job, and verifies its hash.</summary>
    /// <exception cref="MillraceException">The transform failed, or the result has expired.</exception>
    public async Task<byte[]> DownloadAsync(
        Job job, string name = JobRequest.DefaultName, CancellationToken cancellationToken = default)
    {
        var result = job.Results.FirstOrDefault(candidate => candidate.Name == name);
        if (result?.Problem is { } problem)
            throw new MillraceException(problem.ToString(), (HttpStatusCode)problem.Status, problem);

        // The result's Href would lack a path prefix that a proxy removes without telling the server.
        var path = $"{JobsPath}/{job.Id}/result/{QueryString.Escape(name)}";
        var bytes = await _transport.GetBytesAsync(path, cancellationToken).ConfigureAwait(false);
        return result?.Sha256 is not { } expected || Convert.ToHexStringLower(SHA256.HashData(bytes)) == expected
            ? bytes
            : throw new HttpRequestException(
                HttpRequestError.InvalidResponse, "The result does not match its SHA-256 hash. Download it again.");
    }

    private Task<Job> SubmitOnceAsync(
        Func<HttpRequestMessage> createRequest, JobRequest job, CancellationToken cancellationToken)
    {
        var key = (job.IdempotencyKey ?? RandomNumberGenerator.GetHexString(GeneratedKeyLength))
            .Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        return SendAsync(() =>
        {
            var request = createRequest();
            request.Headers.Add("Idempotency-Key", $"\"{key}\"");
            return request;
        }, cancellationToken);
    }

    private Task<Job> SendAsync(Func<HttpRequestMessage> createRequest, CancellationToken cancellationToken) =>
        _transport.GetJsonAsync(createRequest, ClientJson.Default.Job, isRepeatable: true, cancellationToken);

    private static HttpRequestMessage CreateWaitRequest(Guid id)
    {
        var request = CreateRequest(HttpMethod.Get, id);
        request.Headers.Add("Prefer", "wait=10");
        return request;
    }

    // Without the Accept header, the server redirects to the result of a successful job.
    private static HttpRequestMessage CreateRequest(HttpMethod method, Guid id) => new(method, $"{JobsPath}/{id}")
    {
        Headers = { Accept = { new MediaTypeWithQualityHeaderValue("application/json") } },
    };
}
