using System.Diagnostics;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Video;

/// <summary>A server that allows video, and clips that are both local sources and files of a website.</summary>
public sealed class VideoServer : IAsyncLifetime, IDisposable
{
    private const string Settings = """
        { "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
          "Limits": { "BytesMax": 33554432 },
          "Pictures": { "Url": { "AllowLimits": true }, "SigningPairs": [{ "Key": "ab", "Salt": "cd" }] } }
        """;

    internal TemporaryDirectory Files { get; } = new();

    internal Service Service { get; private set; } = null!;

    internal VideoOrigin Origin { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        // Two seconds at 8 Mbit/s, the bit rate of ordinary full HD video.
        await RunFfmpegAsync(
            "-f lavfi -i testsrc2=320x180:r=25:d=2,noise=alls=30:allf=t -f lavfi -i sine=d=2 -c:v libx264 -preset "
            + "veryfast -b:v 8M -x264-params nal-hrd=cbr -maxrate 8M -bufsize 2M -t 2 -c:a alac short.mov");
        await RunFfmpegAsync("-stream_loop 9 -i short.mov -c copy -metadata location=+46.48+030.68/ clip.mov");
        await RunFfmpegAsync("-i clip.mov -c copy clip.mkv");
        Origin = await VideoOrigin.StartAsync(Files.Path);
        Service = await ServiceProcess.LaunchAsync(
            ["--images", Files.Path], Settings, ("IMGPROXY_ENABLE_VIDEO_THUMBNAILS", "true"));
    }

    public async Task RunFfmpegAsync(string arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo("ffmpeg", "-v error -nostdin -y " + arguments) { WorkingDirectory = Files.Path })!;
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, process.ExitCode);
    }

    public async ValueTask DisposeAsync()
    {
        if (Service is not null) await Service.DisposeAsync();
        if (Origin is not null) await Origin.DisposeAsync();
    }

    public void Dispose() => Files.Dispose();
}
