using System.Net.Sockets;
using Millrace.Ledger.Dynamo;

namespace Millrace.Ledger.Tests.Dynamo;

public sealed class DynamoFailureTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ConnectTimeoutOrReset_IsATransientRequestFailure(bool isReset)
    {
        Exception failure = isReset ? new SocketException((int)SocketError.NotConnected) : new TimeoutException();

        Assert.True(DynamoFailure.IsRequestFailure(failure));
        Assert.True(DynamoFailure.IsTransient(failure));
    }
}
