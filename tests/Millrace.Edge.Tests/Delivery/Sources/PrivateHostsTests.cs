using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Tests.Delivery.Sources;

public sealed class PrivateHostsTests
{
    [Theory]
    [InlineData("http://minio:9000/", "http://minio:9000/a.jpg", true)]
    [InlineData("http://MinIO", "https://minio/a.jpg", true)]
    [InlineData("http://minio:9000/", "http://minio.other:9000/a.jpg", false)]
    [InlineData("https://*.svc.cluster.local/", "https://files.svc.cluster.local/a.jpg", true)]
    [InlineData("http://${1}.internal/", "http://files.internal/a.jpg", true)]
    [InlineData("http://[fd00::1]:9000/", "http://[fd00::1]:9000/a.jpg", true)]
    [InlineData("*", "http://minio/a.jpg", false)]
    [InlineData("http://", "http://minio/a.jpg", false)]
    [InlineData("http://*:9000/", "http://minio:9000/a.jpg", false)]
    [InlineData("http://*.*/", "http://minio.internal/a.jpg", false)]
    [InlineData("http://${1}/", "http://minio/a.jpg", false)]
    [InlineData("s3://minio/", "http://minio/a.jpg", false)]
    public void Contains_MatchesOnlyAHostThatIsNamed(string setting, string url, bool isNamed) =>
        Assert.Equal(isNamed, new PrivateHosts([setting]).Contains(new Uri(url)));
}
