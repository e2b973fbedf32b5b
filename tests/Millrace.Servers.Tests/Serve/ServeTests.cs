using System.Net.Sockets;
using System.Text;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>
/// End-to-end tests of <c>millrace serve</c>: basic use, invalid input, misbehaving clients and kernel crashes.
/// </summary>
public sealed class ServeTests(SharedProcess shared) : IClassFixture<SharedProcess>
{
    private const string ShortRateGrace = """{ "Edge": { "Serving": { "RateGrace": "00:00:01.1" } } }""";

    private static readonly byte[] Photo = TestFiles.Photo("exif6-seeding.jpg");
    private readonly ServiceProcess _service = shared.Service;

    [Fact]
    public async Task Convert_WithTheStartupExample_ReturnsACorrectlyOrientedWebp()
    {
        var bytes = await _service.ConvertToBytesAsync(Photo, "width=300&format=webp");

        using var found = new MagickImage(bytes);
        using var expected = new MagickImage(Photo);
        expected.AutoOrient();
        expected.Resize(new MagickGeometry(found.Width, found.Height) { IgnoreAspectRatio = true });
        Assert.Equal((MagickFormat.WebP, 300u), (found.Format, found.Width));
        Assert.True(found.Height > found.Width);
        Assert.True(found.Compare(expected, ErrorMetric.MeanAbsolute) < 0.03);
    }

    [Fact]
    public async Task Metrics_CountTheRouteAndItsReason()
    {
        await _service.ConvertToBytesAsync(Photo, "width=30&format=tiff");

        await Wait.UntilAsync(
            async () => (await _service.Client.GetStringAsync("/metrics", Cancel)).Split('\n').Any(line =>
                line.StartsWith("millrace_worker_routes_total{", StringComparison.Ordinal)
                && line.Contains("route=\"fast_scaler\"", StringComparison.Ordinal)
                && line.Contains("reason=\"output_format\"", StringComparison.Ordinal)),
            "the conversion is counted");
    }

    // A file watcher on the working directory could end up watching every stored object below it.
    [Fact]
    public async Task Serve_WatchesNoDirectories()
    {
        // Only root can list the server's file descriptors, so look for the thread that a watcher starts.
        const string watcherThread = ".NET File Watch";
        using var directory = new TemporaryDirectory();
        using var watcher = new FileSystemWatcher(directory.Path) { EnableRaisingEvents = true };
        await Wait.UntilAsync(
            () => GetThreadNames(Environment.ProcessId).Contains(watcherThread), "a watcher's thread has this name");

        Assert.DoesNotContain(watcherThread, GetThreadNames(_service.Process.Id));

        static List<string> GetThreadNames(int process) =>
            [.. Directory.GetDirectories($"/proc/{process}/task").Select(ReadThreadName)];

        static string ReadThreadName(string task)
        {
            try
            {
                return File.ReadAllText(Path.Combine(task, "comm")).TrimEnd();
            }
            catch (IOException)
            {
                // The thread has exited.
                return "";
            }
        }
    }

    [Fact]
    public async Task InvalidInput_ReturnsItsErrorCodeAndTheNextRequestSucceeds()
    {
        (string Name, byte[] Image, (int, string) Problem)[] all =
        [
            .. new (string, (int, string))[]
            {
                ("empty", (400, "empty-body")), ("text", (415, "unsupported-format")),
                ("xml", (415, "unsupported-format")),
                ("cut-jpeg", (422, "damaged")), ("cut-png", (422, "damaged")), ("cut-webp", (422, "damaged")),
                ("cut-avif", (422, "damaged")), ("wide-png", (422, "too-many-pixels")),
            }.Select(bad => (bad.Item1, BadImage.Named(bad.Item1), bad.Item2)),
            ("lying-png", BadImage.WidePng(65_535, 512), (422, "damaged")),
            ("too-long", new byte[(128 << 20) + 1], (413, "too-many-bytes")),
        ];

        foreach (var (name, image, problem) in all)
        {
            Assert.Equal((name, problem), (name, await _service.GetProblemAsync(image)));
            await _service.ConvertToBytesAsync(Photo);
        }
        Assert.Equal((400, "bad-parameter"), await _service.GetProblemAsync(Photo, "width=0"));
        Assert.Equal((422, "transform-impossible"), await _service.GetProblemAsync(Photo, "crop=9999,9999,10,10"));
        Assert.Equal((422, "output-too-large"), await _service.GetProblemAsync(Photo, "width=60000&enlarge=true"));
    }

    [Fact]
    public async Task Clients_ThatDisconnectEarly_DoNotAffectTheServer()
    {
        for (var cut = 1; cut < 6; cut++)
        {
            using var connection = await _service.ConnectAsync();
            await connection.GetStream().WriteAsync(BuildRequestHead(Photo.Length), Cancel);
            await connection.GetStream().WriteAsync(Photo.AsMemory(0, Photo.Length * cut / 5), Cancel);
        }

        await _service.ConvertToBytesAsync(Photo);
        Assert.False(_service.Process.HasExited);
    }

    [Fact]
    public async Task Client_ThatStallsDuringUpload_GetsAnErrorOrIsDisconnected()
    {
        await using var service = await Service.StartAsync(ShortRateGrace);
        using var connection = await service.ConnectAsync();
        var stream = connection.GetStream();
        await stream.WriteAsync(BuildRequestHead(Photo.Length), Cancel);

        // Send the first bytes of the body, then nothing more.
        await stream.WriteAsync(Photo.AsMemory(0, 10), Cancel);
        var answer = await ReadToEndAsync(stream);

        Assert.True(answer.Length == 0 || answer.Contains("body-too-slow", StringComparison.Ordinal), answer);
        await service.ConvertToBytesAsync(Photo);
    }

    [Fact]
    public async Task Requests_LeaveNoFilesBehind()
    {
        var before = FilesBesideUsage();

        await _service.ConvertToBytesAsync(Photo);
        await _service.GetProblemAsync(BadImage.Named("cut-jpeg"));
        using (var form = new MultipartFormDataContent())
        {
            form.Add(new ByteArrayContent(Photo), "file", "photo.jpg");
            form.Add(new ByteArrayContent(TestFiles.Photo("other/kodak23.png")), "watermark", "mark.png");
            using var response = await _service.Client.PostAsync(
                "/v1/images:convert?width=200&watermark=upload", form, Cancel);
            Assert.True(response.IsSuccessStatusCode);
        }

        Assert.Equal(before, FilesBesideUsage());

        // Usage records and response counts are written in the background, independently of requests.
        IEnumerable<string> FilesBesideUsage() =>
        [
            .. _service.Data.Files.Where(file => !file.StartsWith("usage/", StringComparison.Ordinal)
                && !file.StartsWith("answers/", StringComparison.Ordinal)),
        ];
    }

    [Fact]
    public async Task SecondServer_OnTheSameDataDirectory_DoesNotStart()
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(ServiceProcess.Arguments(_service.Data));

        Assert.Equal(2, exitCode);
        var line = Assert.Single(errors.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains("in use by another millrace", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SecondServer_OnTheSamePort_DoesNotStart()
    {
        using var data = new TemporaryDirectory();
        var address = _service.Address.ToString().TrimEnd('/');
        string[] arguments = ["serve", "--urls", address, "--data", data.Path, "--open"];

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(arguments);

        Assert.Equal(2, exitCode);
        Assert.Contains("address already in use", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kernels_KilledUnderLoad_CauseNoFailedRequests()
    {
        await using var service = await ServiceProcess.LaunchAsync(["--kernels", "3"]);
        var stop = false;
        var (sent, answers) = (0, 0);
        var kernels = (await service.WarmKernelsAsync(kernels: 3)).Count;
        var load = Enumerable.Range(0, 8).Select(_ => LoadAsync()).ToList();

        for (var kills = 0; kills < 4; kills++)
        {
            var before = Volatile.Read(ref answers);
            var killed = service.Process.GetKernels()[0];
            Assert.True(Signals.TrySend(killed, Signals.Kill));
            await Wait.UntilAsync(
                () => service.Process.GetKernels() is var now && now.Count == kernels && !now.Contains(killed),
                "the kernel is replaced");
            await Wait.UntilAsync(() => Volatile.Read(ref answers) > before + 8, "conversions resume");
        }
        Volatile.Write(ref stop, true);
        await Task.WhenAll(load);

        async Task LoadAsync()
        {
            while (!Volatile.Read(ref stop))
            {
                // Make each image unique. Otherwise, one strike would send every copy to a quarantine kernel.
                await service.ConvertToBytesAsync(
                    [.. Photo, .. BitConverter.GetBytes(Interlocked.Increment(ref sent))]);
                Interlocked.Increment(ref answers);
            }
        }
    }

    [Fact]
    public async Task QuarantineKernel_KilledDuringStartup_IsRestarted()
    {
        await using var service = await ServiceProcess.LaunchAsync(["--kernels", "3"]);
        var warm = await service.WarmKernelsAsync(kernels: 3);

        // The quarantine kernel is the last one to start.
        Assert.True(Signals.TrySend(warm[^1], Signals.Kill));
        var starting = 0;
        await Wait.UntilAsync(() => (starting = OtherThan(warm)) != 0, "a replacement kernel starts");
        Assert.True(Signals.TrySend(starting, Signals.Kill));

        await Wait.UntilAsync(() => OtherThan([.. warm, starting]) != 0, "a second replacement kernel starts");
        Assert.Equal(warm.Count, (await service.WarmKernelsAsync(kernels: 3)).Count);

        int OtherThan(IReadOnlyList<int> known) => service.Process.GetKernels().Except(known).FirstOrDefault();
    }

    private static byte[] BuildRequestHead(int length) => Encoding.ASCII.GetBytes(
        "POST /v1/images:convert?width=50 HTTP/1.1\r\nHost: here\r\nContent-Type: image/jpeg\r\n"
        + $"Content-Length: {length}\r\n\r\n");

    private static async Task<string> ReadToEndAsync(NetworkStream stream)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(Wait.DefaultTimeout);
        using var bytes = new MemoryStream();
        try
        {
            await stream.CopyToAsync(bytes, patience.Token);
        }
        catch (IOException)
        {
            // The server reset the connection.
        }
        return Encoding.UTF8.GetString(bytes.ToArray());
    }
}
