using Millrace.Worker.Edges;

namespace Millrace.Worker.Tests.Edges;

public sealed class EdgePacesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3, 3.0)]
    [InlineData(1.2, 5.0, 1.2)]
    [InlineData(1.2, 1.2, 5.0, 0.9)]
    [InlineData(3, 5.0, 1.0, 3.0)]
    public void Median_IsSlowOnlyIfMostEdgesAgree(double expected, params double[] reports)
    {
        var paces = new EdgePaces();

        foreach (var (edge, pace) in reports.Index()) paces.Update($"http://edge-{edge}", pace);

        Assert.Equal(expected, paces.Median);
    }
}
