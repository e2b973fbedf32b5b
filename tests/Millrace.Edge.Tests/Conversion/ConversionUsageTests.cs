using System.Net;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Conversion;

public sealed class ConversionUsageTests
{
    [Fact]
    public async Task Convert_Image_RecordsAllUsageFields()
    {
        await using var server = await EdgeServer.StartAsync();

        using var answer = await server.ConvertAsync("?width=20&format=avif", null, ("Millrace-Tenant", "anna"));

        var record = Assert.Single(server.Usage.Records);
        Assert.Equal((Guid.Parse(answer.Job()), "anna"), (record.Id, record.Tenant));
        Assert.Equal((200, true, 1), (record.Status, record.IsBillable, record.Results));
        Assert.Equal((Lane.Heavy, UsageClass.Avif), (record.Lane, record.Class));
        Assert.Equal((ImageFormat.Png, ImageFormat.Avif), (record.Source, record.Result));
        Assert.Equal((200L, 40L * 30), (record.BytesIn, record.Pixels));
        Assert.Equal(answer.Content.Headers.ContentLength, record.BytesOut);
        Assert.Equal(0, record.At.Ticks % TimeSpan.TicksPerMillisecond);
    }

    [Theory]
    [InlineData("?format=webp", UsageClass.Animation, 5)]
    [InlineData("?format=webp&frames=3", UsageClass.Animation, 3)]
    [InlineData("?format=webp&frames=1", UsageClass.Standard, 1)]
    [InlineData("?format=jpeg", UsageClass.Standard, 1)]
    public async Task Convert_Animation_RecordsOnlyUsedFrames(string query, UsageClass kind, int frames)
    {
        await using var server = await EdgeServer.StartAsync();

        using var answer = await server.ConvertAsync(query, FakeImages.Body(FakeImages.Gif(20, 10, frames: 5)));

        var record = Assert.Single(server.Usage.Records);
        Assert.Equal((kind, frames * 20L * 10), (record.Class, record.Pixels));
    }

    [Theory]
    [InlineData("?format=auto&frames=1", ImageFormat.Avif)]
    [InlineData("?format=auto&frames=2", ImageFormat.Gif)]
    [InlineData("?format=auto", ImageFormat.Gif)]
    public async Task Convert_AnimationWithAutoFormat_UsesAvifForSingleFrame(string query, ImageFormat expected)
    {
        await using var server = await EdgeServer.StartAsync();

        using var answer = await server.ConvertAsync(
            query, FakeImages.Body(FakeImages.Gif(20, 10, frames: 5)), ("Accept", "image/avif,*/*;q=0.8"));

        Assert.Equal(expected.MediaType(), answer.Content.Headers.ContentType?.MediaType);
    }

    [Theory]
    [InlineData("bmp", "image/bmp", ImageFormat.Bmp)]
    [InlineData("ico", "image/vnd.microsoft.icon", ImageFormat.Ico)]
    public async Task Convert_ToBitmapFormat_IsRecordedAsStandard(string name, string mediaType, ImageFormat format)
    {
        await using var server = await EdgeServer.StartAsync();

        using var answer = await server.ConvertAsync("?format=" + name);

        Assert.Equal(mediaType, answer.Content.Headers.ContentType?.MediaType);
        var record = Assert.Single(server.Usage.Records);
        Assert.Equal((UsageClass.Standard, format, true), (record.Class, record.Result, record.IsBillable));
    }

    [Fact]
    public async Task Convert_MultiPageTiffWithAutoFormat_IsNotAnAnimation()
    {
        await using var server = await EdgeServer.StartAsync();
        // Two directories, each with a width and a height of 9.
        byte[] size = [2, 0, 0, 1, 3, 0, 1, 0, 0, 0, 9, 0, 0, 0, 1, 1, 3, 0, 1, 0, 0, 0, 9, 0, 0, 0];
        byte[] pages = [.. "II*"u8, 0, 8, 0, 0, 0, .. size, 38, 0, 0, 0, .. size, 0, 0, 0, 0];

        using var answer = await server.ConvertAsync("?format=auto", FakeImages.Body(pages), ("Accept", "image/avif"));

        Assert.Equal("image/avif", answer.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Convert_WhenRejected_IsRecordedAsNotBillable()
    {
        await using var server = await EdgeServer.StartAsync();

        using var unreadable = await server.ConvertAsync("", FakeImages.Body(new byte[100]));
        using var unknown = await server.ConvertAsync("?colour=red");
        using var failed = await server.ConvertAsync("?width=0");

        Assert.Equal([415, 400, 400], server.Usage.Records.Select(record => record.Status));
        Assert.All(server.Usage.Records, record => Assert.False(record.IsBillable));
        Assert.Equal([100L, 0, 0], server.Usage.Records.Select(record => record.BytesIn));
    }

    [Fact]
    public async Task Convert_WhenKernelCrashes_IsRecordedAsNotBillable()
    {
        await using var server = await EdgeServer.StartAsync(Converters.Failing(ConversionFailure.KernelCrashed));

        using var answer = await server.ConvertAsync("?width=20");

        var record = Assert.Single(server.Usage.Records);
        Assert.Equal(((int)answer.StatusCode, false, 0), (record.Status, record.IsBillable, record.Results));
        Assert.Equal((ImageFormat.Png, 200L), (record.Source, record.BytesIn));
    }

    [Fact]
    public async Task Convert_WhenConverterThrows_IsRecordedOnceAs500()
    {
        await using var server = await EdgeServer.StartAsync((_, _) => throw new InvalidOperationException("A bug."));

        using var answer = await server.ConvertAsync("?width=20");

        Assert.Equal(500, Assert.Single(server.Usage.Records).Status);
    }

    [Fact]
    public async Task Convert_WhenNotModified_IsRecordedAsNotBillable()
    {
        await using var server = await EdgeServer.StartAsync();
        using var first = await server.ConvertAsync("?width=20");

        using var second = await server.ConvertAsync(
            "?width=20", null, ("If-None-Match", first.Headers.ETag!.ToString()));

        Assert.Equal([200, 304], server.Usage.Records.Select(record => record.Status));
        Assert.False(server.Usage.Records[1].IsBillable);
    }

    [Fact]
    public async Task Convert_WhenRecorderIsUnavailable_IsRejectedBeforeConversion()
    {
        var worked = 0;
        await using var server = await EdgeServer.StartAsync((request, _) =>
        {
            worked++;
            return Task.FromResult(Converters.Success(request));
        });
        server.Usage.RejectionReason = "The disk is full.";

        using var answer = await server.ConvertAsync("?width=20");

        await answer.ProblemAsync(503, "usage-unrecorded");
        Assert.Equal(TimeSpan.FromSeconds(5), answer.Headers.RetryAfter?.Delta);
        Assert.Equal((0, 0), (worked, server.Usage.Records.Count));
    }

    [Fact]
    public async Task Convert_WhenRecordingFails_DoesNotReturnImage()
    {
        var released = 0;
        await using var server = await EdgeServer.StartAsync(
            (request, _) => Task.FromResult(Converters.Success(request, () => released++)));
        server.Usage.IsAccepting = false;

        using var answer = await server.ConvertAsync("?width=20");

        await answer.ProblemAsync(503, "usage-unrecorded");
        Assert.Equal((1, HttpStatusCode.ServiceUnavailable), (released, answer.StatusCode));
    }
}
