using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Amazon.S3;
using Microsoft.AspNetCore.Http;
using Millrace.Engines.Minio;
using Millrace.Storage.Tests.S3;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests a server whose S3 credentials have only the policy in the manual.</summary>
public sealed class RemoteStoreTests(RemoteStoreTests.LimitedBucket bucket)
    : IClassFixture<RemoteStoreTests.LimitedBucket>
{
    private const string Bucket = "images";
    private const string Prefix = "millrace/";
    private const int Reset = 0;

    private HttpClient Client => bucket.Server!.Client;

    [Fact]
    public async Task Serve_WithTheDocumentedPolicy_RunsJobsAndStoresOriginals()
    {
        using var photo = new ByteArrayContent(TestFiles.Photo("p16-fossa.jpg"));
        using var submit = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs?width=20") { Content = photo };
        submit.Headers.Add("Prefer", "wait=60");

        using var job = await Client.SendAsync(submit, Cancel);
        using var stored = await Client.PutAsync("/v1/originals/a.jpg", photo, Cancel);

        Assert.NotEmpty(await Client.GetByteArrayAsync($"{job.Headers.Location}/result", Cancel));
        Assert.Single((await Client.GetFromJsonAsync<JsonNode>("/v1/jobs", Cancel))!["jobs"]!.AsArray());
        Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
        Assert.Empty(bucket.Denied);
    }

    [Fact]
    public async Task Serve_WithAPrefixOutsideThePolicy_DoesNotStart()
    {
        using var data = new TemporaryDirectory();

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ServiceProcess.Arguments(data), null, CreateEnvironment(bucket.Minio.Endpoint, "other/"));

        Assert.Equal(2, exitCode);
        Assert.Contains("AccessDenied", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(503)]
    [InlineData(500)]
    [InlineData(409)]
    [InlineData(429)]
    [InlineData(Reset)]
    [InlineData(503, 1_000)]
    public async Task Upload_WhenTheStoreFailsOnce_IsRetried(int fault, int length = 1_500_000)
    {
        var bytes = new byte[length];
        new Random(fault).NextBytes(bytes);
        using var content = new ByteArrayContent(bytes);
        bucket.UploadFaults.Enqueue(fault);

        using var response = await Client.PostAsync("/v1/uploads", content, Cancel);

        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        Assert.Empty(bucket.UploadFaults);
        using var s3 = new AmazonS3Client(
            MinioServer.AccessKey, MinioServer.SecretKey,
            new AmazonS3Config { ServiceURL = bucket.Minio.Endpoint.AbsoluteUri, ForcePathStyle = true });
        using var stored = await s3.GetObjectAsync(Bucket, bucket.LastUploadKey, Cancel);
        using var copy = new MemoryStream();
        await stored.ResponseStream.CopyToAsync(copy, Cancel);
        Assert.Equal(bytes, copy.ToArray());
    }

    internal static (string, string)[] CreateEnvironment(Uri endpoint, string prefix) =>
    [
        ("Storage__S3__Endpoint", endpoint.AbsoluteUri), ("Storage__S3__Bucket", Bucket),
        ("Storage__S3__Prefix", prefix), ("Worker__Pool__Kernels", "1"), ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_ACCESS_KEY_ID", MinioServer.AccessKey), ("AWS_SECRET_ACCESS_KEY", MinioServer.SecretKey),
    ];

    /// <summary>A server that reaches MinIO through a proxy, which injects faults and records denials.</summary>
    public sealed class LimitedBucket : IAsyncLifetime
    {
        private S3Proxy? _proxy;

        internal MinioServer Minio { get; } = new();

        internal Service? Server { get; private set; }

        internal ConcurrentQueue<int> UploadFaults { get; } = new();

        internal ConcurrentQueue<string> Denied { get; } = new();

        internal string LastUploadKey { get; private set; } = "";

        public async ValueTask InitializeAsync()
        {
            var policy = Documents.Blocks("operate/regions.md", "json")
                .Single(block => block.Contains("s3:ListBucket", StringComparison.Ordinal));
            await Minio.StartAsync(Bucket, policy);
            _proxy = await S3Proxy.OpenAsync(Minio.Endpoint, HandleAsync);
            Server = await ServiceProcess.LaunchAsync("{}", CreateEnvironment(_proxy.Endpoint, Prefix));
        }

        public async ValueTask DisposeAsync()
        {
            if (Server is not null) await Server.DisposeAsync();
            if (_proxy is not null) await _proxy.DisposeAsync();
            await Minio.DisposeAsync();
        }

        private async Task HandleAsync(HttpContext context, S3Proxy proxy)
        {
            var path = context.Request.Path.Value!;
            if (path.Contains("/uploads/", StringComparison.Ordinal) && UploadFaults.TryDequeue(out var fault))
            {
                LastUploadKey = path[$"/{Bucket}/".Length..];
                await context.Request.Body.CopyToAsync(Stream.Null);
                if (fault == Reset) context.Abort();
                else context.Response.StatusCode = fault;
                return;
            }
            await proxy.PassAsync(context);
            if (context.Response.StatusCode == StatusCodes.Status403Forbidden)
                Denied.Enqueue(path + context.Request.QueryString);
        }
    }
}

public sealed class RemoteStoreStartupTests
{
    [Fact]
    public async Task Serve_WithAnotherPrefix_StartsOnlyWhenTold()
    {
        using var data = new TemporaryDirectory();
        Assert.Null(await TryStartAsync("one/"));
        await DataDirectories.RunAsync(0, ["backup", data["backup"], "--data", data.Path]);

        Assert.Contains("/one/", await TryStartAsync("two/"));
        Assert.Null(await TryStartAsync("two/", "--accept-store"));
        Assert.Null(await TryStartAsync("two/"));

        // Returns the errors of a server that exits. A store that is down does not prevent startup.
        async Task<string?> TryStartAsync(string prefix, params string[] options)
        {
            await using var server = MillraceProcess.Start(
                [.. ServiceProcess.Arguments(data), "--kernels", "1", .. options],
                RemoteStoreTests.CreateEnvironment(new("http://127.0.0.1:1"), prefix));
            await Wait.UntilAsync(() => server.HasExited || server.OutputText.Length > 0, "it starts or exits");
            return server.OutputText.Length > 0 ? null : $"{await server.WaitForExitAsync()} {server.Errors}";
        }
    }

    [Fact]
    public async Task Serve_WhenBothStoresHang_ChecksThemConcurrently()
    {
        using var data = new TemporaryDirectory();
        using var store = new TcpListener(IPAddress.Loopback, 0);
        using var ledger = new TcpListener(IPAddress.Loopback, 0);
        store.Start();
        ledger.Start();

        await using var server = MillraceProcess.Start(
            ServiceProcess.Arguments(data),
            [
                .. RemoteStoreTests.CreateEnvironment(new($"http://{store.LocalEndpoint}"), ""),
                ("Ledger__Kind", "dynamo"), ("Ledger__Dynamo__Endpoint", $"http://{ledger.LocalEndpoint}"),
                ("Storage__S3__SilenceTimeout", "00:05:00"), ("Ledger__Dynamo__TryTimeout", "00:01:00"),
            ]);

        await Wait.UntilAsync(() => server.HasExited || (store.Pending() && ledger.Pending()), "both are contacted");
        Assert.False(server.HasExited, server.Errors);
        Assert.DoesNotMatch(@"\[(5100|8510)\]", server.Errors);
    }
}
