using Microsoft.Extensions.Time.Testing;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Shipping;

/// <summary>Tests a busy process, in which new records arrive during every shipment.</summary>
public sealed class SteadyTrafficTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly FakeTimeProvider _time = new(Recorder.Noon);
    private readonly MemoryObjectStore _store = new();

    [Fact]
    public async Task Ship_SendsOneSegmentPerInterval()
    {
        using var recorder = Start(recordsPerShipment: 3);
        recorder.Record(20);

        await recorder.ShipAsync();
        await recorder.ShipAsync();
        Assert.Equal([20], GetSegmentSizes());

        _time.Advance(new MeteringOptions().SegmentInterval);
        await recorder.ShipAsync();
        await recorder.ShipAsync();
        Assert.Equal([20, 3], GetSegmentSizes());
        Assert.Equal(_time.GetUtcNow(), Assert.Single(RawSegments.Epochs(_store)).Reaches);
    }

    [Fact]
    public async Task Ship_SendsOnlyFullSegmentsBetweenIntervals()
    {
        using var recorder = Start(recordsPerShipment: 3);
        await recorder.ShipAsync();
        recorder.Record(250);

        await recorder.ShipAsync();

        Assert.Equal([100, 100], GetSegmentSizes());
    }

    // The journal's space is checked between iterations, so an iteration must end even if the store falls behind.
    [Fact]
    public async Task Ship_WhenTheStoreCannotKeepUp_EndsEachIteration()
    {
        using var recorder = Start(recordsPerShipment: 100);
        await recorder.ShipAsync();
        recorder.Record(100);

        await recorder.ShipAsync();

        Assert.Equal([100], GetSegmentSizes());
    }

    public void Dispose() => _folder.Dispose();

    private IEnumerable<long> GetSegmentSizes() => RawSegments.Manifests(_store).Select(manifest => manifest.Records);

    // The traffic stops after ten segments, so that a loop that never rests fails the test instead of hanging it.
    private Recorder Start(int recordsPerShipment)
    {
        var recorder = new Recorder(
            _folder.Path, null, _store, _time, options => options with { SegmentRecordsMax = 100 });
        var segments = 0;
        _store.OnPut = key =>
        {
            if (key.ToString().EndsWith(".parquet", StringComparison.Ordinal) && ++segments <= 10)
                recorder.Record(recordsPerShipment);
            return Task.CompletedTask;
        };
        return recorder;
    }
}
