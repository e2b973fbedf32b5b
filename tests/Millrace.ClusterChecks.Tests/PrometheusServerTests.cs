using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Tests;

public sealed class PrometheusServerTests
{
    [Theory]
    [InlineData("for: 2m", "for: 12s")]
    [InlineData("expr: sum(increase(x_total[1h])) > 3600", "expr: sum(increase(x_total[360s])) > 3600")]
    [InlineData("expr: rate(x[5m]) / rate(y[90s]) > 0.01", "expr: rate(x[30s]) / rate(y[9s]) > 0.01")]
    public void ScaleDurations_DividesDurationsAndKeepsThresholds(string rule, string expected) =>
        Assert.Equal(expected, PrometheusServer.ScaleDurations(rule, 10));
}
