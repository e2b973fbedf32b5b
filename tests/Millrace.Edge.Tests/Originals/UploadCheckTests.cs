using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

/// <summary>An upload is stored only after a kernel has checked it.</summary>
public sealed class UploadCheckTests
{
    private const string One = "/v1/originals/a";

    private ConvertImage _convert = VersionEcho.ConvertAsync;

    /// <summary>Complete files, and the number of bytes without which a decoder still reads the first image.</summary>
    public static TheoryData<string, byte[], int> Files => new()
    {
        { "gif", [.. FakeImages.Gif(10, 10, 2)[..^2], 4, 1, 2, 3, 4, 0, 0x3B], 4 },
        { "gif without a trailer", [.. FakeImages.Gif(10, 10, 2)[..^2], 4, 1, 2, 3, 4, 0], 1 },
        { "gif without a terminator", [.. FakeImages.Gif(10, 10, 2)[..^2], 4, 1, 2, 3, 4, 0x3B], 2 },
        { "tiff", CreateTiff(pages: 3), 30 },
        { "pdf", "%PDF-1.4\n1 0 obj\nendobj\n%%EOF\n2 0 obj\nendobj\n%%EOF\n<html>"u8.ToArray(), 15 },
    };

    [Theory]
    [InlineData(ConversionFailure.QueueFull, "503 queue-full")]
    [InlineData(ConversionFailure.NoKernel, "503 no-kernel")]
    [InlineData(ConversionFailure.WorkerLost, "503 worker-lost")]
    public async Task Put_WithoutAKernel_IsRejectedUntilItCanBeChecked(ConversionFailure failure, string outcome)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        _convert = Converters.Failing(failure);

        ImageReply[] replies =
            [await server.PutAsync("a?allowUndecodable=true", 2), await server.PutAsync("new", 2)];

        Assert.All(replies, reply => Assert.Equal(outcome, reply.Outcome));
        Assert.All(replies, reply => Assert.Matches("^[1-9][0-9]*$", reply.Header("Retry-After")));
        Assert.Equal(FakeImages.Png(1), (await server.SendAsync("GET", One)).Body);
    }

    [Fact]
    public async Task Put_WhileTheKernelsAreBusy_TimesOutAndStoresNothing()
    {
        _convert = new BlockingConverter().ConvertAsync;
        await using var server = await StartAsync(("Edge:Convert:RequestTimeout", "00:00:00.100"));

        var reply = await server.PutAsync("a", 1);

        Assert.Equal("503 queue-deadline", reply.Outcome);
        Assert.Matches("^[1-9][0-9]*$", reply.Header("Retry-After"));
        Assert.Empty(server.Keys.Server.Keys);
    }

    [Theory]
    [InlineData(ConversionFailure.UnsupportedFormat)]
    [InlineData(ConversionFailure.KernelOutOfMemory)]
    [InlineData(ConversionFailure.KernelCrashed)]
    [InlineData(ConversionFailure.Quarantined)]
    public async Task Put_OfAnUndecodableFile_ReplacesOnlyWithTheOverride(ConversionFailure failure)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        _convert = Converters.Failing(failure, "No decoder.");

        var rejected = await server.PutAsync("a", 2);

        Assert.Equal("422 replacement-undecodable", rejected.Outcome);
        Assert.Contains("No decoder.", rejected.Text, StringComparison.Ordinal);
        Assert.Equal(FakeImages.Png(1), (await server.SendAsync("GET", One)).Body);
        Assert.Equal("201", (await server.PutAsync("new", 2)).Outcome);
        Assert.Equal("200", (await server.PutAsync("a?allowUndecodable=true", 2)).Outcome);
    }

    [Fact]
    public async Task Put_OfAnUndecodableFile_DoesNotReplaceOneThatArrivedDuringItsCheck()
    {
        await using var server = await StartAsync();
        var check = new BlockingConverter();
        await server.PutAsync("other", 1);
        _convert = async (request, cancellationToken) =>
        {
            (await check.ConvertAsync(request, cancellationToken)).Image!.Dispose();
            return ConversionOutcome.From(ConversionFailure.UnsupportedFormat, "No decoder.");
        };

        var putting = server.PutAsync("a", 2);
        await check.WaitForCallAsync();
        await PostAsync(server, "move", new { source = "original:///other", path = "a" });
        check.Release();

        Assert.Equal("422 replacement-undecodable", (await putting).Outcome);
    }

    [Fact]
    public async Task Put_OfAnUndecodableFileWithoutItsEnd_IsDamaged()
    {
        _convert = Converters.Failing(ConversionFailure.UnsupportedFormat);
        await using var server = await StartAsync();

        var reply = await server.SendAsync("PUT", One, FakeImages.Body(FakeImages.Png()[..100]));

        Assert.Equal("422 damaged", reply.Outcome);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Put_OfAFileThatIsCutAfterItsFirstImage_IsDamaged(string name, byte[] file, int missing)
    {
        _convert = Converters.Echo;
        await using var server = await StartAsync();

        var whole = await server.SendAsync("PUT", One, FakeImages.Body(file));
        var cut = await server.SendAsync("PUT", One, FakeImages.Body(file[..^missing]));

        Assert.Equal((name, "201", "422 damaged"), (name, whole.Outcome, cut.Outcome));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(149)]
    public async Task Put_OfATiffWithADamagedLaterPage_IsRejected(int page)
    {
        var header = new ImageHeader(ImageFormat.Tiff, 20, 10, Frames: 150);
        _convert = (request, cancellationToken) =>
        {
            var (first, count) = request.Transform.GetPageRange(header) ?? (0, 1);
            var isRead = page >= first && page < first + count;
            var convert = isRead ? Converters.Failing(ConversionFailure.Damaged) : Converters.Echo;
            return convert(request, cancellationToken);
        };
        await using var server = await StartAsync();

        var reply = await server.SendAsync("PUT", One, FakeImages.Body(CreateTiff(header.Frames)));

        Assert.Equal("422 damaged", reply.Outcome);
    }

    [Theory]
    [InlineData(0x00, "200")]
    [InlineData(0x01, "422 damaged")]
    public async Task Put_OfAJpegXl_ChecksItsLaterFrames(byte animationFlag, string outcome)
    {
        _convert = (request, cancellationToken) =>
        {
            var readsLater = request.Transform.GetMaxDecodedFrames(ImageFormat.Jxl) > 1;
            var convert = readsLater ? Converters.Failing(ConversionFailure.Damaged) : Converters.Echo;
            return convert(request, cancellationToken);
        };
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        // The 1 announces an ICC profile, behind which the probe assumes a second frame.
        byte[] header = [0xFF, 0x0A, 0x41, 0x04, animationFlag, 0, 1, 0, 0];

        Assert.Equal(outcome, (await server.SendAsync("PUT", One, FakeImages.Body(header))).Outcome);
    }

    [Fact]
    public async Task Put_OfAnAnimationAboveTheFrameLimit_IsRejected()
    {
        await using var server = await StartAsync();
        var animation = FakeImages.Gif(4, 3, new ImageLimits().FramesMax + 1);

        Assert.Equal("422 too-many-frames", (await server.SendAsync("PUT", One, FakeImages.Body(animation))).Outcome);
    }

    [Fact]
    public async Task StoredBytes_NeedNoKernel()
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        await server.PutAsync("b", 2);
        await server.PutAsync("b", 3);
        _convert = (_, _) => throw new InvalidOperationException("No check is expected.");

        ImageReply[] replies =
        [
            await server.PutAsync("a", 1),
            await PostAsync(server, "copy", new { source = "original:///a", path = "b", overwrite = true }),
            await PostAsync(server, "move", new { source = "original:///a", path = "c" }),
            await PostAsync(server, "restore-prefix", new { since = "2000-01-01T00:00:00Z", overwrite = true }),
        ];

        Assert.Equal(["200", "200", "201", "200"], replies.Select(reply => reply.Outcome));
    }

    [Fact]
    public async Task Check_UsesTheHeavyLane()
    {
        await using var server = await JobServer.StartAsync();
        using var abandoned = new CancellationTokenSource();

        var putting = server.Client.PutAsync(new Uri(One, UriKind.Relative), Image(1), abandoned.Token);
        var ticket = await server.Queue.TakeAsync();
        await abandoned.CancelAsync();

        Assert.Equal(Lane.Heavy, ticket.Lane);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => putting);
    }

    [Fact]
    public async Task Checks_OfOneImport_FormNoBacklogInTheQueue()
    {
        var (running, overlaps) = (0, 0);
        _convert = async (request, cancellationToken) =>
        {
            if (Interlocked.Increment(ref running) > 1) Interlocked.Increment(ref overlaps);
            await Task.Delay(TimeSpan.FromMilliseconds(30), TimeProvider.System, cancellationToken);
            Interlocked.Decrement(ref running);
            return Converters.Success(request);
        };
        await using var server = await StartAsync();

        var replies = await Task.WhenAll(Enumerable.Range(1, 6).Select(version => server.PutAsync($"{version}", 1)));

        Assert.All(replies, reply => Assert.Equal(201, reply.Status));
        Assert.Equal(0, overlaps);
    }

    private static Task<ImageReply> PostAsync(OriginalsServer server, string action, object body) =>
        server.SendAsync("POST", "/v1/originals:" + action, JsonContent.Create(body));

    // Each page is a directory of 30 bytes with a width and a height.
    private static byte[] CreateTiff(int pages)
    {
        byte[] entries = [2, 0, 0, 1, 3, 0, 1, 0, 0, 0, 20, 0, 0, 0, 1, 1, 3, 0, 1, 0, 0, 0, 10, 0, 0, 0];
        var directories = Enumerable.Range(1, pages)
            .SelectMany(page => entries.Concat(BitConverter.GetBytes(page == pages ? 0 : 8 + (30 * page))));
        return [.. "II*\0"u8, 8, 0, 0, 0, .. directories];
    }

    private Task<OriginalsServer> StartAsync(params (string Key, string Value)[] settings) =>
        OriginalsServer.StartAsync(
            services: added => added.AddSingleton<AnnouncedKernels>(() => 2).AddSingleton<IConverter>(
                new FakeConverter((request, cancellationToken) => _convert(request, cancellationToken))),
            settings: settings);
}
