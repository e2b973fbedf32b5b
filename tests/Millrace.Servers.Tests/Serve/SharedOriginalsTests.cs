using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Millrace.Engines.Swift;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests servers that store their originals in a shared S3 bucket.</summary>
[Trait("Length", "long")]
public sealed class SharedOriginalsTests
{
    private const string Bucket = "originals";

    [Fact]
    public async Task Original_UploadedToOneServer_IsListedServedAndDeletedOnTheOther()
    {
        using var folder = new TemporaryDirectory();
        await using var swift = await SwiftCluster.StartAsync(folder.Path, 1, Cancel);
        await CreateBucketAsync(swift.Endpoint);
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

    [Fact]
    public async Task OneBucket_UnderTwoNames_IsOneStore()
    {
        using var data = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        await using var swift = await SwiftCluster.StartAsync(folder.Path, 1, Cancel);
        await CreateBucketAsync(swift.Endpoint);
        (string, string)[] environment =
        [
            .. GetEnvironment(new($"http://localhost:{swift.Endpoint.Port}/")), ("Storage__S3__Bucket", Bucket),
            ("Storage__S3__Endpoint", swift.Endpoint.AbsoluteUri.TrimEnd('/')),
            ("Storage__S3__AllowRacingCreates", "true"),
        ];
        await using var server = MillraceProcess.Start(
            MillraceProcess.ServeArguments(data.Path, "--kernels", "1"), environment);
        using var client = await server.ConnectWithKeyAsync();
        await DataDirectories.PutAsync(client, "a");

        var doctor = await MillraceProcess.RunAsync(["doctor", "--scan", "--data", data.Path], null, environment);
        var report = await client.GetFromJsonAsync<JsonNode>("/v1/account/usage-report", Cancel);
        var migrate = await MillraceProcess.RunAsync(["originals", "migrate", "--data", data.Path], null, environment);
        await using var second = await ServiceProcess.LaunchAsync(["--kernels", "1"], "{}", environment);

        await DataDirectories.AssertOriginalsAsync(client, "a");
        Assert.Equal((2, DataDirectories.GetImage("a").Length), (migrate.ExitCode, (int)report!["storage"]!["bytes"]!));
        Assert.Contains(" 1 originals", Encoding.UTF8.GetString(doctor.Output));
        Assert.DoesNotContain("originals migrate", Encoding.UTF8.GetString(doctor.Output) + second.Process.Errors);
    }

    [Fact]
    public async Task Server_ThatMovesToABucket_KeepsItsOriginalsAndItsBackup()
    {
        using var all = new DataDirectories();
        using var folder = new TemporaryDirectory();
        await using var swift = await SwiftCluster.StartAsync(folder.Path, 1, Cancel);
        await CreateBucketAsync(swift.Endpoint);
        await all.UploadAsync("data", "a");
        await all.RunAsync(0, "backup", "data");

        // Both settings name the bucket, which replaces the local store.
        (string, string)[] environment =
        [
            .. GetEnvironment(swift.Endpoint), ("Storage__S3__Bucket", Bucket),
            ("Storage__S3__Endpoint", swift.Endpoint.AbsoluteUri), ("Storage__S3__AllowRacingCreates", "true"),
        ];
        var run = await MillraceProcess.RunAsync(["originals", "migrate", "--data", all["data"]], null, environment);
        await using var server = MillraceProcess.Start(
            MillraceProcess.ServeArguments(all["data"], "--open", "--kernels", "1"), environment);
        using var client = await server.ConnectAsync();

        Assert.True(run.ExitCode == 0, run.Errors);
        await DataDirectories.AssertOriginalsAsync(client, "a");
        await all.RunAsync(2, "backup", "data");
        Assert.Single(all.Find("backup", "a"));
    }

    private static async Task CreateBucketAsync(Uri endpoint)
    {
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
            new AmazonS3Config { ServiceURL = endpoint.AbsoluteUri, ForcePathStyle = true });
        await s3.PutBucketAsync(Bucket, Cancel);
    }

    // Swift's creates are not atomic, so only one server writes at a time.
    private static Task<ServiceProcess> StartAsync(Uri endpoint) =>
        ServiceProcess.LaunchAsync(["--kernels", "1"], "{}", GetEnvironment(endpoint));

    private static (string, string)[] GetEnvironment(Uri endpoint) =>
    [
        ("Storage__Originals__Region", "eu"), ("Storage__Originals__S3__Bucket", Bucket),
        ("Storage__Originals__S3__Endpoint", endpoint.AbsoluteUri),
        ("Storage__Originals__S3__AllowRacingCreates", "true"), ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey),
        ("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey), ("AWS_EC2_METADATA_DISABLED", "true"),
    ];
}
