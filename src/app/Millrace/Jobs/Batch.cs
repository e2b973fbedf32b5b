using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Millrace.Convert;
using Millrace.Core.Retries;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.Secrets;

namespace Millrace.Jobs;

/// <summary>Submits each image in a directory as a job and, with <c>--watch</c>, downloads the results.</summary>
internal sealed class Batch : IDisposable
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(100);

    private readonly BatchArguments _arguments;
    private readonly IReadOnlyList<BatchTransform> _transforms;
    private readonly HttpClient _http;
    private readonly JobsClient _client;
    private readonly BatchJournal _journal;
    private readonly Report _report;

    private Batch(BatchArguments arguments, IReadOnlyList<BatchTransform> transforms, int images)
    {
        (_arguments, _transforms) = (arguments, transforms);
        _journal = BatchJournal.Open(arguments.Output);
        _http = CreateHttpClient(arguments);
        var retrying = new RetryingHttpClient(
            _http, arguments.RetryTimeout, TimeProvider.System, new Jitter(new Random(Environment.ProcessId)));
        _client = new JobsClient(retrying, arguments.Webhook);
        _report = new Report(TimeProvider.System, images, arguments.Watch ? "converted" : "submitted");
    }

    /// <returns>An <see cref="ExitCode"/>. Each failure is printed to stderr.</returns>
    public static Task<int> RunAsync(BatchArguments arguments, CancellationToken cancellationToken) =>
        RoleHost.GuardAsync(async () =>
        {
            var (transforms, refusal) = arguments.Parse();
            if (refusal is not null) return RoleHost.Fail(refusal);
            var (images, result, none) = BatchDirectory.FindImages(arguments.Folder, arguments.Output);
            if (none is not null) return RoleHost.Fail(none);
            if (BatchDirectory.FindOverwriteError(arguments, images, transforms) is { } harm)
                return RoleHost.Fail(harm);
            using var batch = new Batch(arguments, transforms, images.Count);
            var ended = await batch.RunAsync(images, cancellationToken);
            return ended == ExitCode.Done ? result : ended;
        });

    public void Dispose()
    {
        _http.Dispose();
        _journal.Dispose();
    }

    private async Task<int> RunAsync(IReadOnlyList<BatchImage> images, CancellationToken cancellationToken)
    {
        try
        {
            await _report.ShowAsync(() => Parallel.ForEachAsync(
                images,
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = _arguments.Concurrency,
                    CancellationToken = cancellationToken,
                },
                async (image, cancel) => await ProcessImageAsync(image, cancel)));
        }
        catch (OperationCanceledException)
        {
            _report.Print();
            RoleHost.Fail("Interrupted. Submitted jobs continue to run. Run the same command again to resume.");
            return ExitCode.Failed;
        }
        catch (Exception exception) when (exception is TimeoutException
            or RequestRejectedException { AffectsAllRequests: true })
        {
            _report.Print();
            RoleHost.Fail($"{exception.Message} Run the same command again to resume.");
            return ExitCode.Failed;
        }
        _report.Print();
        return _report.Failed == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    private async Task ProcessImageAsync(BatchImage image, CancellationToken cancellationToken)
    {
        try
        {
            // The server enforces its own size limit.
            var bytes = await ImageFile.ReadAsync(
                Path.Combine(_arguments.Folder, image.Path), Array.MaxLength, cancellationToken);
            var key = ComputeIdempotencyKey(image.Path, bytes);
            var known = _journal.Find(key);
            var entry = known ?? await SubmitAsync(image, bytes, key, cancellationToken);
            if (!_arguments.Watch || IsDone(known))
            {
                _report.AddSuccess(bytes.Length, 0);
                return;
            }
            if (await WaitForJobAsync(entry.Job, isOld: known is not null, cancellationToken) is not { } ended)
            {
                // The job and its results have expired on the server, so submit the image again.
                entry = await SubmitAsync(image, bytes, key, cancellationToken);
                ended = await _client.WaitForJobAsync(entry.Job, cancellationToken);
            }
            await DownloadResultsAsync(image, entry, ended, bytes.Length, cancellationToken);
        }
        catch (RequestRejectedException exception) when (!exception.AffectsAllRequests)
        {
            _report.AddFailure(image.Path, exception.Message);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _report.AddFailure(image.Path, exception.Message);
        }
    }

    private async Task<JournalEntry> SubmitAsync(
        BatchImage image, byte[] bytes, string key, CancellationToken cancellationToken)
    {
        var job = await _client.SubmitAsync(bytes, _transforms, key, cancellationToken);
        var entry = new JournalEntry(key, image.Path, job);
        _journal.Append(entry);
        return entry;
    }

    /// <returns>Null if the job was submitted by an earlier run and has since expired.</returns>
    private async Task<FinishedJob?> WaitForJobAsync(Guid job, bool isOld, CancellationToken cancellationToken)
    {
        try
        {
            var ended = await _client.WaitForJobAsync(job, cancellationToken);
            return isOld && ended.IsExpired ? null : ended;
        }
        catch (RequestRejectedException exception) when (isOld && !exception.AffectsAllRequests)
        {
            return null;
        }
    }

    private async Task DownloadResultsAsync(
        BatchImage image, JournalEntry entry, FinishedJob ended, long bytesIn, CancellationToken cancellationToken)
    {
        var files = new List<string>();
        long bytesOut = 0;
        foreach (var result in ended.Results)
        {
            var bytes = await _client.FetchAsync(result, cancellationToken);
            var file = image.GetResultPath(result.Name, result.Format);
            await ImageFile.WriteAsync(Path.Combine(_arguments.Output, file), bytes, cancellationToken);
            files.Add(file);
            bytesOut += bytes.Length;
        }
        if (ended.Problems.Count > 0)
        {
            _report.AddFailure(image.Path, string.Join(" ", ended.Problems));
            return;
        }
        _journal.Append(entry with { Files = files });
        _report.AddSuccess(bytesIn, bytesOut);
        if (ended.Results.Any(result => result.IsDamaged)) _report.AddDamaged(image.Path);
        foreach (var result in ended.Results) _report.AddWarnings(image.Path, result.Warnings);
    }

    private bool IsDone(JournalEntry? known) =>
        known?.Files is { } files && files.All(file => File.Exists(Path.Combine(_arguments.Output, file)));

    // Computes the idempotency key. A changed image, transform or webhook results in a new job.
    private string ComputeIdempotencyKey(string path, byte[] image)
    {
        var content = System.Convert.ToHexStringLower(SHA256.HashData(image));
        var text = new StringBuilder(path).Append('\n').AppendLine(content);
        if (_arguments.Webhook is { } webhook) text.AppendLine(webhook);
        foreach (var transform in _transforms) text.Append(transform.Name).Append(':').AppendLine(transform.Query);
        return System.Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }

    private static HttpClient CreateHttpClient(BatchArguments arguments)
    {
        var http = new HttpClient(new RegionRedirectHandler())
        {
            BaseAddress = arguments.Server,
            Timeout = ResponseTimeout,
        };
        http.DefaultRequestHeaders.UserAgent.Add(new ProductInfoHeaderValue("millrace-jobs", null));
        if (arguments.KeyPath is { } path)
        {
            ReadableSecrets.Warn(path);
            var key = File.ReadLines(path).FirstOrDefault()?.Trim();
            if (string.IsNullOrEmpty(key)) throw new InvalidDataException($"The file '{path}' contains no API key.");
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
        }
        if (arguments.Tenant is { } tenant) http.DefaultRequestHeaders.Add("Millrace-Tenant", tenant);
        return http;
    }
}
