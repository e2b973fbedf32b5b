using System.Net.Sockets;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Storage.Tests.S3;

public sealed class S3FailureTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ConnectTimeoutOrReset_IsAnUnavailableStore(bool isReset)
    {
        Exception failure = isReset ? new SocketException((int)SocketError.NotConnected) : new TimeoutException();

        Assert.True(S3Failure.IsRequestFailure(failure));
        Assert.Equal(ObjectStoreFault.Unavailable, S3Failure.From(failure, "get a").Fault);
    }
}
