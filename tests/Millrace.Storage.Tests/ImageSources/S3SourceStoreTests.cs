using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Objects;
using Millrace.Engines.Swift;
using Millrace.Storage.ImageSources.Buckets;
using Millrace.Storage.Tests.S3;

namespace Millrace.Storage.Tests.ImageSources;

[Trait("Suite", "engines")]
public sealed class S3SourceStoreTests(SharedSwift swift) : BucketStoreContract
{
    protected override string AccessDeniedCode => "AccessDenied";

    [Theory]
    [InlineData(403, "InvalidAccessKeyId")]
    [InlineData(403, "SignatureDoesNotMatch")]
    [InlineData(403, "RequestTimeTooSkewed")]
    [InlineData(400, "ExpiredToken")]
    [InlineData(400, "InvalidToken")]
    public async Task Open_WhenCredentialsAreRejected_ThrowsRefused(int status, string code)
    {
        await using var service = await StubService.StartAsync(context => StubService.FailAsync(context, status, code));

        Assert.Equal(ObjectStoreFault.Refused, await GetFaultAsync(service.Endpoint));
    }

    [Fact]
    public async Task Open_WhenCredentialsCannotBeLoaded_ThrowsRefusedAndNamesTheVariables()
    {
        using var store = new S3SourceStore(
            new() { Endpoint = await GetEndpointAsync(), Buckets = [Bucket] }, new MissingCredentials());

        var failure = await Assert.ThrowsAsync<ObjectStoreException>(
            () => store.OpenAsync($"{Bucket}/a.jpg", "", null, Cancel));

        Assert.Equal(ObjectStoreFault.Refused, failure.Fault);
        Assert.Contains("AWS_ACCESS_KEY_ID", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_WithDotSegmentBeforeVersion_ReturnsNullWithoutRequest()
    {
        await using var service = await StubService.StartAsync(context => context.Response.WriteAsync("listing"));

        Assert.Null(await OpenAsync(service.Endpoint, Bucket, $"{Bucket}/anna/..?1"));
        Assert.Empty(service.Authorizations);
    }

    [Theory]
    [InlineData(301, "PermanentRedirect", "eu-west-3", "Use the specified endpoint.")]
    [InlineData(400, "AuthorizationHeaderMalformed", "eu-west-3", "The region is wrong.")]
    [InlineData(400, "AuthorizationHeaderMalformed", null, "The region 'us-east-1' is wrong; expecting 'eu-west-3'")]
    public async Task Open_WhenBucketIsInAnotherRegion_IsRedirectedOnlyOnce(
        int status, string code, string? header, string message)
    {
        await using var service = await StubService.StartAsync(context =>
        {
            if (GetRegion(context.Request.Headers.Authorization!) == "eu-west-3")
                return context.Response.WriteAsync("image");
            context.Response.Headers["x-amz-bucket-region"] = header;
            return StubService.FailAsync(context, status, code, message);
        });
        using var store = new S3SourceStore(
            new() { Endpoint = service.Endpoint, Buckets = [Bucket], Region = "us-east-1" }, SharedSwift.Credentials);

        await using var first = await store.OpenAsync($"{Bucket}/a.jpg", "", null, Cancel);
        await using var second = await store.OpenAsync($"{Bucket}/b.jpg", "", null, Cancel);

        Assert.Equal("image", await ReadAsync(first));
        Assert.Equal(["us-east-1", "eu-west-3", "eu-west-3"], service.Authorizations.Select(GetRegion));
    }

    [Fact]
    public async Task Open_WhenEveryRegionRedirects_ThrowsAfterTwoRequests()
    {
        await using var service = await StubService.StartAsync(context =>
        {
            context.Response.Headers["x-amz-bucket-region"] = "eu-west-3";
            return StubService.FailAsync(context, 301, "PermanentRedirect");
        });

        Assert.Equal(ObjectStoreFault.Refused, await GetFaultAsync(service.Endpoint));
        Assert.Equal(2, service.Authorizations.Count);
    }

    [Theory]
    [InlineData("eu-west-1", "eu-west-2", "eu-west-3", "eu-west-1")]
    [InlineData(null, "eu-west-2", "eu-west-3", "eu-west-2")]
    [InlineData(null, null, "eu-west-3", "eu-west-3")]
    [InlineData(null, null, null, "us-east-1")]
    public async Task Open_SignsForTheFirstRegionThatIsSet(
        string? setting, string? region, string? defaultRegion, string expected)
    {
        await using var service = await StubService.StartAsync(context => context.Response.WriteAsync("image"));
        using var first = new Variable("AWS_REGION", region);
        using var second = new Variable("AWS_DEFAULT_REGION", defaultRegion);
        using var store = new S3SourceStore(
            new() { Endpoint = service.Endpoint, Buckets = [Bucket], Region = setting }, SharedSwift.Credentials);

        await using var found = await store.OpenAsync($"{Bucket}/a.jpg", "", null, Cancel);

        Assert.Equal(expected, GetRegion(service.Authorizations.Single()));
    }

    protected override async Task<Uri> GetEndpointAsync() => (await swift.ClusterAsync()).Endpoint;

    protected override BucketSourceStore Connect(Uri endpoint, string bucket, bool isAuthorized = true) =>
        new S3SourceStore(
            new() { Endpoint = endpoint, Buckets = [bucket], Region = "us-east-1" },
            isAuthorized ? SharedSwift.Credentials : new BasicAWSCredentials(SwiftCluster.AccessKey, "wrong"));

    protected override async Task PutAsync(string key, string content)
    {
        using var client = new AmazonS3Client(
            SharedSwift.Credentials,
            new AmazonS3Config { ServiceURL = (await GetEndpointAsync()).AbsoluteUri, ForcePathStyle = true });
        await client.PutObjectAsync(
            new PutObjectRequest { BucketName = Bucket, Key = key, ContentBody = content }, Cancel);
    }

    // The header contains Credential=KEY/DATE/REGION/s3/aws4_request.
    private static string GetRegion(string authorization) => authorization.Split('/')[2];

    private sealed class MissingCredentials : AWSCredentials
    {
        public override ImmutableCredentials GetCredentials() =>
            throw new AmazonClientException("Failed to resolve AWS credentials.");
    }

    /// <summary>Sets an environment variable until disposal. The tests in this assembly run sequentially.</summary>
    private sealed class Variable : IDisposable
    {
        private readonly string _name;
        private readonly string? _previous;

        public Variable(string name, string? value)
        {
            (_name, _previous) = (name, Environment.GetEnvironmentVariable(name));
            Environment.SetEnvironmentVariable(name, value);
        }

        public void Dispose() => Environment.SetEnvironmentVariable(_name, _previous);
    }
}
