using System.Text;
using CsCheck;
using Millrace.Core.Usage;

namespace Millrace.Core.Tests.Usage;

public sealed class UsageSerializerTests
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 25, 12, 0, 0, TimeSpan.Zero);

    private static readonly UsageManifest Manifest = new()
    {
        Recorder = "edge-1",
        Epoch = 1_795_600_000_000,
        First = 1,
        Last = 900,
        Records = 880,
        Bytes = 17_000,
        Hash = new string('a', 64),
        EarliestAt = Noon,
        LatestAt = Noon.AddMinutes(5),
        Schema = UsageColumns.Version,
        ClockOffset = TimeSpan.FromHours(-1),
    };

    [Fact]
    public void ReadManifest_AfterWrite_RoundTrips() =>
        Assert.Equal(Manifest, UsageSerializer.ReadManifest(UsageSerializer.Write(Manifest)).Value);

    [Fact]
    public void ReadEpoch_AfterWrite_RoundTrips()
    {
        var epoch = new UsageEpoch("edge-1", 17, Noon, 900, Noon.AddHours(1), HasEnded: true)
        {
            ClockOffset = TimeSpan.FromSeconds(3),
        };

        Assert.Equal(epoch, UsageSerializer.ReadEpoch(UsageSerializer.Write(epoch)).Value);
    }

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrows() => Gen.Byte.Array[0, 300].Sample(bytes =>
    {
        Assert.Null(UsageSerializer.ReadManifest(bytes).Value);
        Assert.NotEmpty(UsageSerializer.ReadEpoch(bytes).Error!);
    });

    [Theory]
    [InlineData("""{"v":1}""")]
    [InlineData("""{"v":2,"manifest":null}""")]
    [InlineData("null")]
    public void ReadManifest_WhenInvalid_ReturnsReason(string text)
    {
        var manifest = UsageSerializer.ReadManifest(Encoding.UTF8.GetBytes(text));

        Assert.Null(manifest.Value);
        Assert.NotEmpty(manifest.Error!);
    }

    [Fact]
    public void ReadManifest_WithReversedRange_IsRejected() =>
        Assert.Null(UsageSerializer.ReadManifest(UsageSerializer.Write(Manifest with { First = 901 })).Value);
}
