using System.Net;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

public sealed class ReadinessTests
{
    [Fact]
    public async Task Ready_WhileTheObjectStoreIsDown_Returns503WithTheReason()
    {
        // Nothing listens on loopback port 9, so the store is down from startup and the server keeps retrying.
        const string Settings = """
            {"Storage": {"Kind": "s3", "S3": {"Endpoint": "http://127.0.0.1:9", "Bucket": "none", "TriesMax": 1}}}
            """;
        await using var service = await ServiceProcess.LaunchAsync(
            Settings, ("AWS_ACCESS_KEY_ID", "nobody"), ("AWS_SECRET_ACCESS_KEY", "nothing"));

        using var response = await service.Client.GetAsync(
            new Uri("/health/ready", UriKind.Relative), TestContext.Current.CancellationToken);
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Contains("urn:millrace:problem:part-not-ready", text, StringComparison.Ordinal);
        Assert.Contains("The object store", text, StringComparison.Ordinal);
    }
}
