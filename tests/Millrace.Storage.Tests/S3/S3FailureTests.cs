using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.Tests.S3;

public sealed class S3FailureTests
{
    [Fact]
    public void ConnectTimeout_IsAnUnavailableStore()
    {
        var timeout = new TimeoutException();

        Assert.True(S3Failure.IsRequestFailure(timeout));
        Assert.Equal(ObjectStoreFault.Unavailable, S3Failure.From(timeout, "get a").Fault);
    }
}
