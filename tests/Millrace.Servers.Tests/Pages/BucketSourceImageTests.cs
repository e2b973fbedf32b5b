using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Engines.Swift;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Pages;

/// <summary>Tests source images in an S3 bucket that is configured with imgproxy's environment variables.</summary>
public sealed class BucketSourceImageTests
{
    private const string Bucket = "photos";

    [Fact]
    public async Task Get_WithAnS3Source_ServesOnlyExistingImagesFromAllowedBuckets()
    {
        using var folder = new TemporaryDirectory();
        await using var swift = await SwiftCluster.StartAsync(folder.Path, 1, Cancel);
        using var client = new AmazonS3Client(
            new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
            new AmazonS3Config { ServiceURL = swift.Endpoint.AbsoluteUri, ForcePathStyle = true });
        foreach (var bucket in new[] { Bucket, "private" })
        {
            await client.PutBucketAsync(bucket, Cancel);
            await client.PutObjectAsync(
                new PutObjectRequest
                {
                    BucketName = bucket,
                    Key = "2026/straße 1.jpg",
                    FilePath = TestFiles.PhotoPath("p07-seeding.jpg"),
                },
                Cancel);
        }
        await using var service = await ServiceProcess.LaunchAsync(
            "{}", ("IMGPROXY_USE_S3", "true"), ("IMGPROXY_S3_ENDPOINT", swift.Endpoint.AbsoluteUri),
            ("IMGPROXY_S3_ENDPOINT_USE_PATH_STYLE", "true"), ("IMGPROXY_S3_ALLOWED_BUCKETS", Bucket),
            ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey), ("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey),
            ("AWS_EC2_METADATA_DISABLED", "true"));

        using var picture = await GetAsync(service, Bucket, "stra%C3%9Fe%201.jpg");
        using var missing = await GetAsync(service, Bucket, "none.jpg");
        using var barred = await GetAsync(service, "private", "stra%C3%9Fe%201.jpg");

        Assert.Equal("image/png", picture.Content.Headers.ContentType?.MediaType);
        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.NotFound, HttpStatusCode.NotFound],
            new[] { picture, missing, barred }.Select(answer => answer.StatusCode));
    }

    private static Task<HttpResponseMessage> GetAsync(Service service, string bucket, string name) =>
        service.Client.GetAsync(new Uri($"/unsafe/w:20/plain/s3://{bucket}/2026/{name}@png", UriKind.Relative), Cancel);
}
