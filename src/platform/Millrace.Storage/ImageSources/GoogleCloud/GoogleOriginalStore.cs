using System.Globalization;
using System.Net;
using Google.Apis.Auth.OAuth2;
using Google.Apis.Storage.v1;
using Google.Cloud.Storage.V1;
using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Storage.ImageSources.GoogleCloud;

/// <summary>
/// Reads source images from Google Cloud Storage, addressed as <c>gs://bucket/key</c> or
/// <c>gs://bucket/key?GENERATION</c>. An image's version is its generation.
/// </summary>
/// <param name="credential">The credential, or null to use the configured or the default credentials.</param>
public sealed class GoogleOriginalStore(GoogleOriginalsOptions options, GoogleCredential? credential = null)
    : BucketOriginalStore(options.Buckets, hasRevisions: true), IDisposable
{
    private StorageClient? _client;

    public override string Scheme => "gs://";

    protected override string CredentialsAdvice =>
        $"Check {GoogleOriginalsOptions.Section}:Key, the key file that GOOGLE_APPLICATION_CREDENTIALS names, or the "
        + "service account of this machine or pod.";

    public void Dispose() => _client?.Dispose();

    // StorageClient.DownloadObjectAsync only copies a whole object to a stream. The caller needs the length before the
    // content to reserve memory, so the request is sent with the SDK's authenticated HttpClient instead.
    protected override async Task<Original?> GetAsync(
        BucketObject target, string? knownVersion, CancellationToken cancellationToken)
    {
        if (target.Revision is not null && ParseGeneration(target.Revision) is null) return null;
        var service = (await GetClientAsync(cancellationToken)).Service;
        using var request = CreateRequest(service, target, knownVersion);
        var response = await service.HttpClient.SendAsync(
            request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (response.StatusCode == HttpStatusCode.OK) return await ToOriginalAsync(response, cancellationToken);
        using (response)
        {
            return response.StatusCode switch
            {
                HttpStatusCode.NotModified when knownVersion is not null => Original.NotModified(knownVersion),

                // Invalid credentials get 401. An invalid bucket or object name gets 400.
                HttpStatusCode.NotFound or HttpStatusCode.Forbidden or HttpStatusCode.BadRequest => null,
                var status => throw CreateFailure(target, (int)status, $"{(int)status} {status}", null),
            };
        }
    }

    private static HttpRequestMessage CreateRequest(StorageService service, BucketObject target, string? knownVersion)
    {
        var get = service.Objects.Get(target.Bucket, target.Key);
        get.Generation = ParseGeneration(target.Revision);
        get.IfGenerationNotMatch = ParseGeneration(knownVersion);
        var request = get.CreateRequest();

        // The generated request class has no value for alt=media, which selects the content instead of the metadata.
        var url = request.RequestUri!;
        request.RequestUri = new($"{url.AbsoluteUri}{(url.Query.Length == 0 ? '?' : '&')}alt=media");
        return request;
    }

    private static long? ParseGeneration(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var generation) ? generation : null;

    private static async Task<Original> ToOriginalAsync(
        HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var headers = response.Content.Headers;
        var generation = response.Headers.TryGetValues("x-goog-generation", out var values) ? values.First() : null;
        var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        return new(
            new DownloadStream(body, headers.ContentLength, response), headers.ContentLength, generation,
            headers.LastModified);
    }

    private GoogleCredential? ReadKey() => string.IsNullOrEmpty(options.Key)
        ? null
        : CredentialFactory.FromJson<ServiceAccountCredential>(options.Key).ToGoogleCredential();

    // Creating the client loads the credentials, which can fail. Doing so on first use keeps the other sources working.
    private async Task<StorageClient> GetClientAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _client) is { } existing) return existing;
        var builder = new StorageClientBuilder
        {
            GoogleCredential = credential ?? ReadKey(),
            BaseUri = options.Endpoint is { } endpoint ? endpoint.AbsoluteUri.TrimEnd('/') + "/storage/v1/" : null,
        };
        var created = await builder.BuildAsync(cancellationToken);
        created.Service.HttpClient.MessageHandler.NumTries = 1;
        if (Interlocked.CompareExchange(ref _client, created, null) is not { } winner) return created;
        created.Dispose();
        return winner;
    }
}
