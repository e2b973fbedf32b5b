using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Tests.Dispatch.State;

public sealed class LaneProgressTests
{
    [Fact]
    public void IsOvertaken_WhenNothingWasClaimed_IsFalse() =>
        Assert.False(new LaneProgress().IsOvertaken(Lane.Interactive, 0, 1));

    [Fact]
    public void IsOvertaken_ForAnotherLaneOrCell_IsFalse()
    {
        var progress = new LaneProgress();
        progress.RecordClaim(Lane.Interactive, 0, 10);

        Assert.True(progress.IsOvertaken(Lane.Interactive, 0, 9));
        Assert.False(progress.IsOvertaken(Lane.Heavy, 0, 9));
        Assert.False(progress.IsOvertaken(Lane.Interactive, 1, 9));
    }

    [Fact]
    public void IsOvertaken_WhenStoredAtSameTimeOrLater_IsFalse()
    {
        var progress = new LaneProgress();
        progress.RecordClaim(Lane.Interactive, 0, 10);
        progress.RecordClaim(Lane.Interactive, 0, 5);

        Assert.True(progress.IsOvertaken(Lane.Interactive, 0, 9));
        Assert.False(progress.IsOvertaken(Lane.Interactive, 0, 10));
        Assert.False(progress.IsOvertaken(Lane.Interactive, 0, 11));
    }
}
