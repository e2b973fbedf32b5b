using Millrace.Core.Usage;
using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests range requests and usage records for unprocessed sources, and usage records for HEAD.</summary>
public sealed class PassthroughBehaviorTests
{
    private static readonly byte[] Document = [.. Enumerable.Range(0, 200).Select(number => (byte)number)];

    [Theory]
    [InlineData("raw:1", true)]
    [InlineData("raw:1", false)]
    [InlineData("w:20/skp:png", true)]
    public async Task Get_Unprocessed_IsRecordedAsFreeHitWithBytesSent(string options, bool isImage)
    {
        await using var edge = await StartAsync();
        var bytes = isImage ? FakeImages.Png() : Document;
        var url = SignedUrl(options, edge.Origin.Put("file", new OriginFile(bytes)));

        foreach (var reply in new[] { await edge.GetAsync(url), await edge.GetAsync(url) })
        {
            var usage = await edge.GetUsageAsync(reply);
            Assert.Equal(bytes, reply.Body);
            Assert.Equal((UsageClass.Hit, false, bytes.LongLength), (usage.Class, usage.IsBillable, usage.BytesOut));
        }
    }

    [Fact]
    public async Task Get_WhenSkippedFormatDoesNotMatch_IsBilled()
    {
        await using var edge = await StartAsync();

        var reply = await edge.GetAsync(Url("w:20/skp:gif", "local:///photo.png"));

        var usage = await edge.GetUsageAsync(reply);
        Assert.Equal((true, reply.Body.LongLength), (usage.IsBillable, usage.BytesOut));
    }

    [Theory]
    [InlineData("w:20")]
    [InlineData("raw:1")]
    [InlineData("w:20/skp:png")]
    public async Task Head_RecordsNoBytesSent(string options)
    {
        await using var edge = await StartAsync();
        var url = SignedUrl(options, edge.Origin.Put("a.png", OriginFile.Image(1)));

        foreach (var reply in new[] { await edge.HeadAsync(url), await edge.HeadAsync(url) })
            Assert.Equal((200, 0L), (reply.Status, (await edge.GetUsageAsync(reply)).BytesOut));
    }

    [Theory]
    [InlineData("bytes=0-9", 0, 9)]
    [InlineData("bytes=50-50", 50, 50)]
    [InlineData("bytes=190-", 190, 199)]
    [InlineData("bytes=-15", 185, 199)]
    [InlineData("bytes=180-999", 180, 199)]
    public async Task GetRaw_WithRange_SendsAndRecordsOnlyThatRange(string range, int first, int last)
    {
        await using var edge = await StartAsync();

        foreach (var bytes in new[] { Document, FakeImages.Png() })
        {
            var source = edge.Origin.Put($"file{bytes[0]}", new OriginFile(bytes));
            var reply = await edge.GetAsync(SignedUrl("raw:1", source), ("Range", range));

            Assert.Equal((206, $"bytes {first}-{last}/200"), (reply.Status, reply.Header("Content-Range")));
            Assert.Equal(bytes[first..(last + 1)], reply.Body);
            var usage = await edge.GetUsageAsync(reply);
            Assert.Equal((UsageClass.Hit, false, last - first + 1L), (usage.Class, usage.IsBillable, usage.BytesOut));
        }
    }

    [Fact]
    public async Task GetRaw_AdvertisesRanges()
    {
        await using var edge = await StartAsync();
        var url = SignedUrl("raw:1", edge.Origin.Put("file", new OriginFile(Document)));

        Assert.Equal("bytes", (await edge.GetAsync(url)).Header("Accept-Ranges"));
        Assert.Equal("bytes", (await edge.HeadAsync(url)).Header("Accept-Ranges"));
    }

    [Fact]
    public async Task GetRaw_WithIfRange_SendsRangeOnlyWhileSourceIsUnchanged()
    {
        await using var edge = await StartAsync();
        var url = SignedUrl("raw:1", edge.Origin.Put("file", new OriginFile(Document)));
        (string, string)[] headers = [("Range", "bytes=0-9"), ("If-Range", (await edge.GetAsync(url)).Header("ETag"))];

        var unchanged = await edge.GetAsync(url, headers);
        edge.Origin.Put("file", new OriginFile(Document[1..]));
        var changed = await edge.GetAsync(url, headers);

        Assert.Equal((206, 200), (unchanged.Status, changed.Status));
        Assert.Equal(Document[..10], unchanged.Body);
        Assert.Equal(Document[1..], changed.Body);
    }

    [Fact]
    public async Task GetRaw_WithRangeBeyondEnd_Returns416()
    {
        await using var edge = await StartAsync();
        var url = SignedUrl("raw:1", edge.Origin.Put("file", new OriginFile(Document)));

        var reply = await edge.GetAsync(url, ("Range", "bytes=200-"));

        Assert.Equal((416, "bytes */200"), (reply.Status, reply.Header("Content-Range")));
        var usage = await edge.GetUsageAsync(reply);
        Assert.Equal((false, 0L), (usage.IsBillable, usage.BytesOut));
    }
}
