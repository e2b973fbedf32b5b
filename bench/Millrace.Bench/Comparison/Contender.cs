using System.Globalization;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>A server with fixed encoder options, which converts the images of one workload by URL.</summary>
internal sealed class Contender(RunningServer server, CompareJob job, LoadGenerator load)
{
    private static int Requests;

    private readonly Dictionary<int, int> _qualities = [];

    /// <summary>Whether the server is sharp's, which has its own URL syntax.</summary>
    public bool IsSharp { get; init; }

    /// <summary>sharp's effort, or null for its default.</summary>
    public int? Effort { get; init; }

    /// <summary>The requests per second in each round.</summary>
    public List<double> PerSecond { get; } = [];

    /// <summary>The CPU time of the server and its children in each round, in milliseconds per request.</summary>
    public List<double> Cpu { get; } = [];

    /// <summary>Sets the quality of one image for the timed rounds. The default quality applies otherwise.</summary>
    public void SetQuality(int photo, double quality) =>
        _qualities[photo] = (int)Math.Clamp(Math.Round(quality), 1, 100);

    /// <summary>Converts one image. A quality of 0 selects the server's default.</summary>
    /// <param name="format">The output format, or null for that of the workload.</param>
    public Task<byte[]> ConvertAsync(int photo, int quality, string? format, CancellationToken cancellationToken) =>
        load.SendAsync(GetAddress(photo, quality, format ?? job.Format), null, cancellationToken);

    /// <summary>Converts every image a number of times, and records the rates.</summary>
    public async Task RunAsync(int passes, CancellationToken cancellationToken)
    {
        var (count, cpu) = (job.Photos.Count, ProcessStats.GetCpuTime(server.ProcessId));
        var run = await load.RunAsync(
            i => (GetAddress(i % count, _qualities.GetValueOrDefault(i % count), job.Format), null), passes * count,
            job.Concurrency, cancellationToken);
        Cpu.Add((ProcessStats.GetCpuTime(server.ProcessId) - cpu).TotalMilliseconds / (passes * count));
        PerSecond.Add(run.PerSecond);
    }

    // The qualities of two other formats change Millrace's cache key, so that 10,000 consecutive requests all miss.
    private Uri GetAddress(int photo, int quality, string format)
    {
        var (name, number) = (job.Photos[photo].Name, Interlocked.Increment(ref Requests));
        return new(server.Address, IsSharp
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"/{name}?width={job.Width}&format={format}&quality={quality}&effort={Effort}{job.Options.Sharp}")
            : string.Create(
                CultureInfo.InvariantCulture,
                $"/unsafe/w:{job.Width}/f:{format}/q:{quality}{job.Options.Millrace}"
                + $"/fq:heic:{1 + (number % 100)}:jxl:{1 + (number / 100 % 100)}/plain/local:///{name}"));
    }
}
