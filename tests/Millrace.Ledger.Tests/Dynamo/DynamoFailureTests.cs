using Millrace.Ledger.Dynamo;

namespace Millrace.Ledger.Tests.Dynamo;

public sealed class DynamoFailureTests
{
    [Fact]
    public void ConnectTimeout_IsATransientRequestFailure()
    {
        var timeout = new TimeoutException();

        Assert.True(DynamoFailure.IsRequestFailure(timeout));
        Assert.True(DynamoFailure.IsTransient(timeout));
    }
}
