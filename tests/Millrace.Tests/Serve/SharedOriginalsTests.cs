using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Millrace.Engines.Swift;
using Millrace.Testing;

namespace Millrace.Tests.Serve;

/// <summary>Tests two servers that have their own object stores and share an S3 bucket for originals.</summary>
[Trait("Length", "long")]
public sealed class SharedOriginalsTests
{
    private const string Bucket = "originals";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Original_UploadedToOneServer_IsListedServedAndDeletedOnTheOther()
    {
        using var folder = new TemporaryDirectory();
        await using var swift = await SwiftCluster.StartAsync(folder.Path, 1, Cancel);
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
            new AmazonS3Config { ServiceURL = swift.Endpoint.AbsoluteUri, ForcePathStyle = true });
        await s3.PutBucketAsync(Bucket, Cancel);
        await using var first = await StartAsync(swift.Endpoint);
        await using var second = await StartAsync(swift.Endpoint);
        var photo = TestFiles.Photo("p16-fossa.jpg");
        const string image = "/unsafe/w:20/plain/original:///%C3%A9%2042.jpg@png";

        await Parallel.ForAsync(0, 80, Cancel, async (number, canceled) =>
        {
            using var content = new ByteArrayContent(photo);
            using var stored = await first.Client.PutAsync($"/v1/originals/é {number}.jpg", content, canceled);
            Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
        });

        var page = (await second.Client.GetFromJsonAsync<JsonNode>("/v1/originals?prefix=é 4", Cancel))!;
        Assert.Equal((11, 80L * photo.Length), (page["originals"]!.AsArray().Count, (long)page["storedBytes"]!));
        Assert.NotEmpty(await first.Client.GetByteArrayAsync(image, Cancel));
        (await second.Client.DeleteAsync("/v1/originals/é 42.jpg", Cancel)).EnsureSuccessStatusCode().Dispose();
        await Wait.UntilAsync(
            async () =>
            {
                using var response = await first.Client.GetAsync(image, Cancel);
                return response.StatusCode == HttpStatusCode.NotFound;
            },
            "the first server notices the deletion");
    }

    // Swift's creates are not atomic, so only one server writes at a time.
    private static Task<Service> StartAsync(Uri endpoint) => Service.StartAsync(
        ["--kernels", "1"], "{}", ("Storage__Originals__Region", "eu"), ("Storage__Originals__S3__Bucket", Bucket),
        ("Storage__Originals__S3__Endpoint", endpoint.AbsoluteUri),
        ("Storage__Originals__S3__AllowRacingCreates", "true"), ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey),
        ("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey), ("AWS_EC2_METADATA_DISABLED", "true"));
}
