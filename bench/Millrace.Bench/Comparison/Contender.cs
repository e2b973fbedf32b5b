using System.Globalization;
using Millrace.Bench.SideBySide;
using Millrace.Urls.Signing;

namespace Millrace.Bench.Comparison;

/// <summary>A server with fixed encoder options, which converts the images of one workload by URL.</summary>
internal sealed class Contender(RunningServer server, CompareJob job, LoadGenerator load)
{
    private const double Megabyte = 1e6;
    private static readonly TimeSpan MemoryInterval = TimeSpan.FromMilliseconds(100);
    private static int Requests;

    private readonly Dictionary<int, int> _qualities = [];
    private readonly List<double> _milliseconds = [];
    private int _lastPasses;

    public RunningServer Server => server;

    /// <summary>Whether the server is sharp's, which has its own URL syntax.</summary>
    public bool IsSharp { get; init; }

    /// <summary>sharp's effort, or null for its default.</summary>
    public int? Effort { get; init; }

    /// <summary>The requests per second in each round.</summary>
    public List<double> PerSecond { get; } = [];

    /// <summary>The CPU time of the server and its children in each round, in milliseconds per request.</summary>
    public List<double> Cpu { get; } = [];

    /// <summary>The 99th percentile of the latency over all rounds.</summary>
    public double P99Milliseconds => Statistics.Quantile(_milliseconds, 0.99);

    /// <summary>Sets the quality of one image for the timed rounds. That of the workload applies otherwise.</summary>
    public void SetQuality(int photo, double quality) =>
        _qualities[photo] = (int)Math.Clamp(Math.Round(quality), 1, 100);

    /// <summary>Converts one image. A quality of 0 selects the server's default.</summary>
    /// <param name="format">The output format, or null for that of the workload.</param>
    public Task<byte[]> ConvertAsync(int photo, int quality, string? format, CancellationToken cancellationToken) =>
        load.SendAsync(GetAddress(photo, quality, format ?? job.Format), null, cancellationToken);

    /// <summary>Converts every image a number of times, and records the rates.</summary>
    public async Task RunAsync(int passes, CancellationToken cancellationToken)
    {
        var cpu = ProcessStats.GetCpuTime(server.ProcessId);
        var run = await SendAsync(passes, cancellationToken);
        var used = ProcessStats.GetCpuTime(server.ProcessId) - cpu;
        if (used < TimeSpan.Zero) throw new ComparisonException($"The CPU time of {server.Name} has decreased.");
        Cpu.Add(used.TotalMilliseconds / run.Milliseconds.Count);
        PerSecond.Add(run.PerSecond);
        _milliseconds.AddRange(run.Milliseconds);
        _lastPasses = passes;
    }

    public Task WarmUpAsync(CancellationToken cancellationToken) =>
        SendAsync(CompareSetup.WarmUpRequests / job.Photos.Count, cancellationToken);

    /// <summary>Discards the recorded rounds.</summary>
    public void Reset()
    {
        foreach (var figures in new[] { PerSecond, Cpu, _milliseconds }) figures.Clear();
    }

    /// <summary>Returns the proportional set size (PSS) of the server and its children.</summary>
    /// <exception cref="ComparisonException">The server has exited, or its memory is unreadable.</exception>
    public double ReadMegabytes()
    {
        var sizes = ProcessStats.Tree(server.ProcessId).Select(process => process.ProportionalBytes()).ToList();
        return sizes is [> 0, ..]
            ? sizes.Sum() / Megabyte
            : throw new ComparisonException($"Cannot read the memory of {server.Name}.");
    }

    /// <summary>Repeats the last round without recording it, because reading the memory slows the server.</summary>
    public async Task<double> MeasurePeakMegabytesAsync(CancellationToken cancellationToken)
    {
        var (round, peak) = (SendAsync(_lastPasses, cancellationToken), 0.0);
        do
        {
            await Task.WhenAny(round, Task.Delay(MemoryInterval, TimeProvider.System, cancellationToken));
            peak = Math.Max(peak, ReadMegabytes());
        }
        while (!round.IsCompleted);
        await round;
        return peak;
    }

    private Task<LoadRun> SendAsync(int passes, CancellationToken cancellationToken)
    {
        var count = job.Photos.Count;
        return load.RunAsync(
            i => (GetAddress(i % count, _qualities.GetValueOrDefault(i % count, job.Quality), job.Format), null),
            passes * count, job.Concurrency, cancellationToken);
    }

    // The qualities of two other formats change Millrace's cache key, so that 10,000 consecutive requests all miss.
    private Uri GetAddress(int photo, int quality, string format)
    {
        var (name, number) = (job.Photos[photo].Name, Interlocked.Increment(ref Requests));
        var source = job.Origin is null ? $"local:///{name}" : $"{job.Origin}{number}/{name}";
        var query = string.Create(
            CultureInfo.InvariantCulture, $"width={job.Width}&format={format}&quality={quality}&effort={Effort}");
        if (IsSharp) return new(server.Address, $"/{name}?{query}{job.Options.Sharp}");
        var path = string.Create(
            CultureInfo.InvariantCulture,
            $"/w:{job.Width}/f:{format}/q:{quality}{job.Options.Millrace}"
            + $"/fq:heic:{1 + (number % 100)}:jxl:{1 + (number / 100 % 100)}/plain/{source}");

        // Only a signed URL keeps the metadata.
        var keepsMetadata = path.Contains("/sm:0/", StringComparison.Ordinal);
        var signature = keepsMetadata ? UrlSignature.Sign(path, RunningServer.Pair) : "unsafe";
        return new(server.Address, $"/{signature}{path}");
    }
}
