using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Runs a server whose bucket responds as S3 does after its objects have been moved to Glacier.</summary>
public sealed class ArchivedOriginalsTests
{
    private const string Archived = "<Error><Code>InvalidObjectState</Code><Message>Not valid for the storage class"
        + "</Message><StorageClass>DEEP_ARCHIVE</StorageClass></Error>";

    [Fact]
    public async Task Read_IsRetryable_UnlessTheObjectIsArchived()
    {
        var isArchived = false;
        await using var bucket = await StubServer.StartAsync(context =>
        {
            var isRejected = isArchived && HttpMethods.IsGet(context.Request.Method);
            context.Response.StatusCode = isRejected ? 403 : 503;
            context.Response.ContentType = "application/xml";
            return context.Response.WriteAsync(isRejected ? Archived : "", context.RequestAborted);
        });
        using var all = new DataDirectories();
        all.Environment =
        [
            ("Storage__Originals__S3__Endpoint", bucket.Address), ("Storage__Originals__S3__Bucket", "images"),
            ("Storage__Originals__Region", "local"), ("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", "test"),
            ("AWS_REGION", "us-east-1"), ("AWS_EC2_METADATA_DISABLED", "true"),
        ];

        await all.ServeAsync("data", async client =>
        {
            using var outage = await client.GetAsync("/v1/originals/a", Cancel);
            Assert.Equal(503, (int)outage.StatusCode);
            isArchived = true;
            foreach (var url in (string[])[
                "/v1/originals/a", "/v1/sources:convert?source=original:///a", "/unsafe/w:9/plain/original:///a"])
            {
                using var response = await client.GetAsync(url, Cancel);
                Assert.Equal((url, 409, null), (url, (int)response.StatusCode, response.Headers.RetryAfter));
                Assert.Contains("DEEP_ARCHIVE", await response.Content.ReadAsStringAsync(Cancel));
            }
        });
    }
}
