using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Tests.Http.Telemetry;

public sealed class PublicMetricsTests
{
    [Theory]
    [InlineData("x{node=\"10.0.0.1:5672\"} 1", "x{node=\"0\"} 1")]
    [InlineData("x{a=\"b\",node=\"10.0.0.2:5672\",c=\"d\"} 1", "x{a=\"b\",node=\"1\",c=\"d\"} 1")]
    [InlineData("x{node=\"10.0.0.3:5672\"} 1", "x{node=\"2\"} 1")]
    [InlineData("x{node=\"0.0.0.1:5672\"} 1", "x{node=\"other\"} 1")]
    [InlineData("x{lane=\"bulk\"} 1", "x{lane=\"bulk\"} 1")]
    public void Redact_ReplacesNodeAddressesWithNumbers(string page, string expected)
    {
        var hiding = new PublicMetrics(["amqp://10.0.0.1:5672", "amqp://10.0.0.2:5672", "amqp://10.0.0.3"]);

        Assert.Equal(expected, hiding.Redact(page));
    }
}
