using Millrace.Core.Tickets;
using Millrace.Edge.Admission;

namespace Millrace.Edge.Tests.Admission;

public sealed class WaitingLinesTests
{
    [Fact]
    public void Turn_PassesInOrder_AndSkipsRequestsThatLeft()
    {
        var lines = new WaitingLines();
        var line = Enumerable.Range(0, 4).Select(_ => lines.Join("a", Lane.Interactive)).ToList();
        using var otherTenant = lines.Join("b", Lane.Interactive);
        using var otherLane = lines.Join("a", Lane.Heavy);

        line[1].Dispose();
        Assert.Equal([true, false, false, false], line.Select(position => position.Turn.IsCompleted));
        line[0].Dispose();

        Assert.Equal([true, false, true, false], line.Select(position => position.Turn.IsCompleted));
        Assert.True(otherTenant.Turn.IsCompleted && otherLane.Turn.IsCompleted);
    }
}
