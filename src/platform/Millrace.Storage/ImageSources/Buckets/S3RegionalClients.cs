using System.Net;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Configuration;
using Millrace.Storage.S3;

namespace Millrace.Storage.ImageSources.Buckets;

/// <summary>
/// Sends each request to the region of its bucket, which is learned from the first redirect. The SDK does not follow
/// these redirects. Thread-safe.
/// </summary>
internal sealed partial class S3RegionalClients(BucketSourceOptions options, AWSCredentials? credentials)
    : IDisposable
{
    private const int RegionsMax = 64;
    private const int BucketsMax = 4_096;

    private readonly string _defaultRegion = AwsRegions.Resolve(options.Region);
    private readonly Lock _lock = new();
    private readonly Dictionary<string, AmazonS3Client> _clientsByRegion = [];
    private readonly Dictionary<string, string> _regionsByBucket = [];
    private AssumeRoleAWSCredentials? _role;

    /// <summary>Sends the request, and follows at most one redirect to another region.</summary>
    public async Task<GetObjectResponse> GetObjectAsync(GetObjectRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await GetClient(request.BucketName).GetObjectAsync(request, cancellationToken);
        }
        catch (AmazonS3Exception exception) when (FindRedirectRegion(exception) is { } region)
        {
            if (!TrySetRegion(request.BucketName, region)) throw;
            return await GetClient(request.BucketName).GetObjectAsync(request, cancellationToken);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var client in _clientsByRegion.Values) client.Dispose();
            _role?.Dispose();
        }
    }

    // The wrong regional endpoint responds with 301. A request that is signed for the wrong region gets 400, and some
    // services then name the region only in the message.
    private static string? FindRedirectRegion(AmazonS3Exception exception)
    {
        if (exception.StatusCode is not (HttpStatusCode.MovedPermanently or HttpStatusCode.BadRequest)) return null;
        var response = (exception.InnerException as HttpErrorResponseException)?.Response;
        var region = response?.GetHeaderValue("x-amz-bucket-region") is { Length: > 0 } header
            ? header
            : ExpectedRegion().Match(exception.Message).Groups[1].Value;
        return RegionName().IsMatch(region) ? region : null;
    }

    private bool TrySetRegion(string bucket, string region)
    {
        lock (_lock)
        {
            if (_clientsByRegion.Count >= RegionsMax && !_clientsByRegion.ContainsKey(region)) return false;
            if (_regionsByBucket.Count >= BucketsMax) _regionsByBucket.Clear();
            _regionsByBucket[bucket] = region;
            return true;
        }
    }

    private AmazonS3Client GetClient(string bucket)
    {
        lock (_lock)
        {
            var region = _regionsByBucket.GetValueOrDefault(bucket, _defaultRegion);
            if (_clientsByRegion.TryGetValue(region, out var client)) return client;
            return _clientsByRegion[region] = S3ClientFactory.CreateReader(
                new() { Endpoint = options.Endpoint, Region = region, PathStyle = options.PathStyle },
                GetCredentials());
        }
    }

    // Resolving the default chain can fail, so it is deferred until the first request. The caller holds the lock.
    private AWSCredentials? GetCredentials()
    {
        if (string.IsNullOrEmpty(options.RoleArn)) return credentials;
        return _role ??= new(
            credentials ?? DefaultAWSCredentialsIdentityResolver.GetCredentials(), options.RoleArn, "millrace",
            new AssumeRoleAWSCredentialsOptions { ExternalId = options.RoleExternalId });
    }

    [GeneratedRegex("expecting '([^']+)'")]
    private static partial Regex ExpectedRegion();

    // The region becomes part of a host name.
    [GeneratedRegex(@"\A[a-z0-9-]{1,64}\z")]
    private static partial Regex RegionName();
}
