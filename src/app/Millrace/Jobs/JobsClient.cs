using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Jobs;

/// <summary>A client for the jobs API. Thread-safe.</summary>
internal sealed class JobsClient(RetryingHttpClient http, string? webhook)
{
    private const string Path = "/v1/jobs";
    private const string WaitHeader = "wait=10";

    /// <summary>
    /// Submits an image with an idempotency key. Resubmitting the same image with the same key returns the same job.
    /// </summary>
    /// <exception cref="RequestRejectedException">The server rejected the job.</exception>
    /// <exception cref="TimeoutException">The server was unavailable or overloaded until the retry timeout.</exception>
    public async Task<Guid> SubmitAsync(
        byte[] image, IReadOnlyList<BatchTransform> transforms, string key, CancellationToken cancellationToken)
    {
        using var answer = transforms is [{ Name: Core.Jobs.JobTransform.DefaultName } only]
            ? await http.SendAsync(() => WithIdempotencyKey(CreateDirectRequest(image, only), key), cancellationToken)
            : await SubmitNamedAsync(image, transforms, key, cancellationToken);
        using var job = await ReadJsonAsync(answer, cancellationToken);
        return job.RootElement.GetProperty("id").GetGuid();
    }

    /// <summary>Polls a job until it finishes.</summary>
    /// <exception cref="RequestRejectedException">The job was not found.</exception>
    /// <exception cref="TimeoutException">The server was unavailable until the retry timeout.</exception>
    public async Task<FinishedJob> WaitForJobAsync(Guid id, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var answer = await http.SendAsync(() => CreateStatusRequest(id), cancellationToken);
            using var json = await ReadJsonAsync(answer, cancellationToken);
            if (FinishedJob.Read(json.RootElement) is { } ended) return ended;
            await http.PauseAsync(answer.Headers.RetryAfter, cancellationToken);
        }
    }

    /// <summary>Downloads a result and verifies its hash.</summary>
    /// <exception cref="RequestRejectedException">The result has expired.</exception>
    /// <exception cref="IOException">The content does not match the hash reported by the job.</exception>
    public async Task<byte[]> FetchAsync(DownloadableResult result, CancellationToken cancellationToken)
    {
        using var answer = await http.SendAsync(() => new(HttpMethod.Get, result.Address), cancellationToken);
        var bytes = await answer.Content.ReadAsByteArrayAsync(cancellationToken);
        return System.Convert.ToHexStringLower(SHA256.HashData(bytes)) == result.ContentHash
            ? bytes
            : throw new IOException("The downloaded result does not match its SHA-256 hash. Run the command again.");
    }

    private async Task<HttpResponseMessage> SubmitNamedAsync(
        byte[] image, IReadOnlyList<BatchTransform> transforms, string key, CancellationToken cancellationToken)
    {
        using var uploaded = await http.SendAsync(
            () => new(HttpMethod.Post, "/v1/uploads") { Content = CreateImageContent(image) }, cancellationToken);
        using var upload = await ReadJsonAsync(uploaded, cancellationToken);
        var requested = BuildRequestBody(upload.RootElement.GetProperty("source").GetString()!, transforms);
        return await http.SendAsync(
            () => WithIdempotencyKey(new(HttpMethod.Post, Path) { Content = CreateJsonContent(requested) }, key),
            cancellationToken);
    }

    private HttpRequestMessage CreateDirectRequest(byte[] image, BatchTransform transform)
    {
        var told = webhook is null ? "" : $"&webhook={Uri.EscapeDataString(webhook)}";
        return new(HttpMethod.Post, $"{Path}?{transform.Query}{told}") { Content = CreateImageContent(image) };
    }

    private byte[] BuildRequestBody(string source, IReadOnlyList<BatchTransform> transforms)
    {
        var fields = new Dictionary<string, object>
        {
            ["source"] = source,
            ["transforms"] = transforms.ToDictionary(one => one.Name, one => one.Query),
        };
        if (webhook is not null) fields["webhook"] = webhook;
        return JsonSerializer.SerializeToUtf8Bytes(fields);
    }

    private static HttpRequestMessage CreateStatusRequest(Guid id)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, $"{Path}/{id}");
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        request.Headers.TryAddWithoutValidation("Prefer", WaitHeader);
        return request;
    }

    private static HttpRequestMessage WithIdempotencyKey(HttpRequestMessage request, string key)
    {
        request.Headers.TryAddWithoutValidation("Idempotency-Key", $"\"{key}\"");
        return request;
    }

    private static ByteArrayContent CreateImageContent(byte[] image) =>
        CreateContent(image, "application/octet-stream");

    private static ByteArrayContent CreateJsonContent(byte[] text) => CreateContent(text, "application/json");

    private static ByteArrayContent CreateContent(byte[] bytes, string type)
    {
        var content = new ByteArrayContent(bytes);
        content.Headers.ContentType = new MediaTypeHeaderValue(type);
        return content;
    }

    private static async Task<JsonDocument> ReadJsonAsync(
        HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        var text = await answer.Content.ReadAsByteArrayAsync(cancellationToken);
        try
        {
            return JsonDocument.Parse(text);
        }
        catch (JsonException)
        {
            var start = Encoding.UTF8.GetString(text.AsSpan(0, Math.Min(text.Length, 80)));
            throw new RequestRejectedException(
                $"The response is not JSON. Check that --server is a Millrace server. Response text: {start}");
        }
    }
}

/// <summary>A finished job.</summary>
/// <param name="Problems">One error message per failure.</param>
/// <param name="IsExpired">Whether the job's results have expired.</param>
internal sealed record FinishedJob(
    IReadOnlyList<DownloadableResult> Results, IReadOnlyList<string> Problems, bool IsExpired)
{
    /// <summary>Parses a job response. Returns null if the job has not finished.</summary>
    public static FinishedJob? Read(JsonElement job)
    {
        var state = job.GetProperty("state").GetString();
        if (state is "accepted" or "working") return null;
        var results = job.GetProperty("results").EnumerateArray().ToList();
        var problems = results.Where(one => one.TryGetProperty("problem", out _)).Select(FormatProblem).ToList();
        var made = results.Where(one => one.TryGetProperty("href", out _)).Select(DownloadableResult.Read).ToList();
        if (problems.Count == 0 && made.Count < results.Count) problems.Add($"The job ended in state '{state}'.");
        return new FinishedJob(made, problems, state == "expired");
    }

    private static string FormatProblem(JsonElement result)
    {
        var problem = result.GetProperty("problem");
        var name = result.GetProperty("name").GetString();
        var words = RequestRejectedException.FormatProblem(problem);
        return name == Core.Jobs.JobTransform.DefaultName ? words : $"{name}: {words}";
    }
}

/// <summary>A job result that is available for download.</summary>
/// <param name="Name">The transform name.</param>
/// <param name="Address">The download URL.</param>
/// <param name="Format">The image format, or null if this build does not recognize it.</param>
/// <param name="ContentHash">The SHA-256 hash in lowercase hexadecimal.</param>
internal sealed record DownloadableResult(string Name, string Address, ImageFormat? Format, string ContentHash)
{
    /// <summary>Whether the source image had missing or corrupt pixel data.</summary>
    public bool IsDamaged { get; private init; }

    /// <inheritdoc cref="ConvertedImage.Warnings"/>
    public ImageWarnings Warnings { get; private init; }

    internal static DownloadableResult Read(JsonElement result) => new(
        result.GetProperty("name").GetString()!, result.GetProperty("href").GetString()!,
        ImageFormats.FromMediaType(result.GetProperty("type").GetString()),
        result.GetProperty("sha256").GetString()!)
    {
        IsDamaged = result.TryGetProperty("damaged", out var damaged) && damaged.GetBoolean(),
        Warnings = WarningCodes.Parse(result.TryGetProperty("warnings", out var codes) ? codes.GetString() : null),
    };
}
