using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Millrace.Engines.Minio;
using Millrace.Storage.Tests.S3;
using Millrace.Testing;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests servers whose bucket has a lifecycle rule that deletes objects.</summary>
public sealed class ExpiringBucketTests(BucketServerTests.Bucket bucket)
    : IClassFixture<BucketServerTests.Bucket>, IDisposable
{
    private readonly DataDirectories _all = new();
    private readonly string _prefix = $"{bucket.TakeNumber()}/";
    private volatile string _expiring = "original-parts/";

    public void Dispose() => _all.Dispose();

    [Theory]
    [InlineData("Storage__S3")]
    [InlineData("Storage__Originals__S3")]
    public async Task Uploads_WhileARuleDeletesOriginals_AreRejected(string section)
    {
        await using var proxy = await S3Proxy.OpenAsync(bucket.Minio.Endpoint, HandleAsync);
        _all.Environment = GetSettings(section, proxy);
        if (section != "Storage__S3") _all.Environment = [.. _all.Environment, ("Storage__Originals__Region", "local")];
        await _all.UploadAsync("data", "a");
        _expiring = "";

        await _all.ServeAsync("data", async client =>
        {
            using var image = new ByteArrayContent(GetImage("a"));
            var url = await SignAsync(client);
            foreach (var target in (string[])["/v1/originals/a", "/v1/originals/b", url])
                Assert.Equal(507, await GetStatusAsync(client.PutAsync(target, image, Cancel)));
            var copy = new { source = "original:///a", path = "b" };
            foreach (var target in (string[])["/v1/originals:copy", "/v1/originals:move"])
                Assert.Equal(507, await GetStatusAsync(client.PostAsJsonAsync(target, copy, Cancel)));
            await AssertOriginalsAsync(client, "a");
            Assert.Equal(204, await GetStatusAsync(client.DeleteAsync("/v1/originals/a", Cancel)));

            _expiring = "jobs/";
            await Wait.UntilAsync(
                async () => await GetStatusAsync(client.PutAsync("/v1/originals/b", image, Cancel)) == 201,
                "an upload is accepted");
        });
    }

    [Fact]
    public async Task ResumableUploads_OnTwoEdges_StartOnlyWithoutTheRule()
    {
        _expiring = "originals/";
        await using var proxy = await S3Proxy.OpenAsync(bucket.Minio.Endpoint, HandleAsync);
        await File.WriteAllTextAsync(_all["secret"], "the-secret-of-this-region", Cancel);

        // The start of an upload needs no broker, so this socket does not listen.
        using var broker = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        broker.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var first = StartEdge(proxy, broker);
        await using var second = StartEdge(proxy, broker);
        using var one = await first.ConnectAsync();
        using var other = await second.ConnectAsync();

        foreach (var client in (HttpClient[])[one, other]) Assert.Equal(507, await StartResumableAsync(client));
        _expiring = "jobs/";
        foreach (var client in (HttpClient[])[one, other])
            await Wait.UntilAsync(async () => await StartResumableAsync(client) == 201, "an upload starts");
    }

    private static async Task<string> SignAsync(HttpClient client)
    {
        using var signed = await client.PostAsJsonAsync("/v1/originals:sign-upload", new { path = "b" }, Cancel);
        return $"{(await signed.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["url"]}";
    }

    private static async Task<int> StartResumableAsync(HttpClient client)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, await SignAsync(client));
        request.Headers.Add("Tus-Resumable", "1.0.0");
        request.Headers.Add("Upload-Length", "100");
        return await GetStatusAsync(client.SendAsync(request, Cancel));
    }

    private static async Task<int> GetStatusAsync(Task<HttpResponseMessage> sending)
    {
        using var response = await sending;
        return (int)response.StatusCode;
    }

    private (string, string)[] GetSettings(string section, S3Proxy proxy) =>
    [
        ($"{section}__Endpoint", proxy.Endpoint.AbsoluteUri), ($"{section}__Bucket", "photos"),
        ($"{section}__Prefix", _prefix), ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_ACCESS_KEY_ID", MinioServer.AccessKey), ("AWS_SECRET_ACCESS_KEY", MinioServer.SecretKey),
    ];

    private MillraceProcess StartEdge(S3Proxy proxy, Socket broker) => MillraceProcess.Start(
        [
            "edge", "--open", "--urls", "http://127.0.0.1:0", "--internal-urls", "http://127.0.0.1:0", "--brokers",
            $"amqp://{broker.LocalEndPoint}", "--secret-file", _all["secret"],
        ],
        [
            .. GetSettings("Storage__S3", proxy), ("Metering__Enabled", "false"), ("MILLRACE_RABBIT_USER", "me"),
            ("MILLRACE_RABBIT_PASSWORD", "mine"),
        ]);

    private Task HandleAsync(HttpContext context, S3Proxy proxy) => context.Request.Query.ContainsKey("lifecycle")
        ? context.Response.WriteAsync(
            $"<LifecycleConfiguration><Rule><ID>old</ID><Filter><Prefix>{_prefix}{_expiring}</Prefix></Filter>"
            + "<Status>Enabled</Status><Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>")
        : proxy.PassAsync(context);
}
