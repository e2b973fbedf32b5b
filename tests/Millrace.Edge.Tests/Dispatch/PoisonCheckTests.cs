using Millrace.Core.Poison;
using Millrace.Edge.Dispatch;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Dispatch;

public sealed class PoisonCheckTests
{
    private static readonly string Hash = new('a', 64);

    [Fact]
    public void GetLossFingerprints_WithoutWatermark_ReturnsImageAndRequest()
    {
        var (subject, request) = PoisonCheck.GetLossFingerprints(Order("width=1&format=webp", []), "kernel 1");

        Assert.Equal(Fingerprint.ForImage(Hash, "kernel 1"), subject);
        Assert.Equal(Fingerprint.ForRequest(Hash, "kernel 1", "width=1&format=webp"), request);
    }

    [Fact]
    public void GetLossFingerprints_WithWatermark_BlamesRequestAndPreventsAcquittal()
    {
        var order = Order("width=1&format=webp&watermark=upload", [1]);

        var (subject, request) = PoisonCheck.GetLossFingerprints(order, "kernel 1");

        Assert.Equal(Fingerprint.ForRequest(Hash, "kernel 1", order.Request.Transform.ToString()), subject);
        Assert.Null(request);
    }

    [Fact]
    public void GetLossFingerprints_ForInspection_MatchesVersion02()
    {
        var (_, request) = PoisonCheck.GetLossFingerprints(Order("tell:7-0-4-3", []), "kernel 1");

        Assert.Equal(Fingerprint.ForRequest(Hash, "kernel 1", "tell:7-0-4-3"), request);
    }

    private static ConversionOrder Order(string transform, byte[] watermark) => new()
    {
        Id = Guid.Parse("01980000-0000-7000-8000-000000000001"),
        Tenant = "tenant",
        Request = OperationSerializer.Read(transform, new byte[1], watermark)!,
        ContentHash = Hash,
        Header = new ImageHeader(ImageFormat.Jpeg, 1, 1),
        Remaining = TimeSpan.FromSeconds(10),
    };
}
