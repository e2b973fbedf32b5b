using Millrace.Metering.Journal;
using Millrace.Metering.Shipping;

namespace Millrace.Metering.Tests.Shipping;

public sealed class ShipProgressTests
{
    private static readonly DateTimeOffset Noon = Recorder.Noon;
    private static readonly ShipProgress Five = new(5, Noon, null, false);

    [Fact]
    public void WithCheckpointTime_WhenEverythingIsShipped_OnlyAdvances()
    {
        Assert.Equal(Noon.AddHours(1), Five.WithCheckpointTime(5, Noon.AddHours(1)).Reaches);
        Assert.Equal(Noon, Five.WithCheckpointTime(5, Noon.AddHours(-1)).Reaches);
    }

    [Fact]
    public void WithCheckpointTime_WhileARecordIsUnshipped_DoesNotAdvance()
    {
        var onItsWay = Five.WithPending(new ShipmentRange(6, 6, Noon));

        Assert.Equal(Noon, Five.WithCheckpointTime(6, Noon.AddHours(1)).Reaches);
        Assert.Equal(Noon, onItsWay.WithCheckpointTime(5, Noon.AddHours(1)).Reaches);
        Assert.Equal(Noon, onItsWay.WithCheckpointTime(6, Noon.AddHours(1)).Reaches);
    }

    [Fact]
    public void GetDeletableThrough_ReturnsWhatBothStoresHave()
    {
        var begun = ShipProgress.CreateInitial(new EpochName("edge-1", 1, Noon));

        Assert.Equal(0, ShipProgress.GetDeletableThrough([begun, Five.WithEnded()]));
        Assert.Equal(5, ShipProgress.GetDeletableThrough([Five, new(7, Noon, null, true)]));
        Assert.Null(ShipProgress.GetDeletableThrough([Five.WithEnded(), begun.WithEnded()]));
    }
}
