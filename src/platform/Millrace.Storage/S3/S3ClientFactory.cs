using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Internal;
using Millrace.Configuration;

namespace Millrace.Storage.S3;

/// <summary>Creates AWS SDK clients for the object store and for source images.</summary>
internal static class S3ClientFactory
{
    /// <summary>Creates a client.</summary>
    /// <param name="credentials">The credentials, or null to use the SDK's default chain.</param>
    public static AmazonS3Client Create(S3ObjectStoreOptions options, AWSCredentials? credentials) =>
        credentials is null ? new(Configure(options)) : new(credentials, Configure(options));

    /// <summary>Creates a client that only downloads objects, and accepts any text as their ETag.</summary>
    /// <inheritdoc cref="Create" path="/param"/>
    public static AmazonS3Client CreateReader(S3ObjectStoreOptions options, AWSCredentials? credentials) =>
        credentials is null ? new Reader(Configure(options)) : new Reader(credentials, Configure(options));

    /// <inheritdoc cref="Create"/>
    public static S3LookupClient CreateLookup(S3ObjectStoreOptions options, AWSCredentials? credentials) =>
        credentials is null ? new(Configure(options)) : new(credentials, Configure(options));

    private static AmazonS3Config Configure(S3ObjectStoreOptions options)
    {
        var region = AwsRegions.Resolve(options.Region);
        var config = new AmazonS3Config
        {
            ForcePathStyle = options.PathStyle,
            AuthenticationRegion = region,
            ConnectTimeout = options.ConnectTimeout,
            MaxConnectionsPerServer = options.ConnectionsMax,

            // Disable the SDK's retries and timeout, because StoreRetryPolicy handles both.
            MaxErrorRetry = 0,
            MaxStaleConnectionRetries = 0,
            Timeout = System.Threading.Timeout.InfiniteTimeSpan,

            // Not all S3 implementations support trailing checksums. TLS or the request signature protects the content.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (options.Endpoint is { } endpoint) config.ServiceURL = endpoint.AbsoluteUri;
        else config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        return config;
    }

    // The SDK compares a download with its ETag as an MD5 hash, and has no option to turn that off. Gateways in front
    // of other stores have other ETags.
    private sealed class Reader : AmazonS3Client
    {
        public Reader(AmazonS3Config config)
            : base(config)
        {
        }

        public Reader(AWSCredentials credentials, AmazonS3Config config)
            : base(credentials, config)
        {
        }

        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            pipeline.RemoveHandler<AmazonS3ResponseHandler>();
        }
    }
}
