using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>A server with fixed encoder options, which converts the images of one workload.</summary>
/// <param name="options">Further query parameters, each starting with an ampersand.</param>
internal sealed class Contender(RunningServer server, CompareJob job, LoadGenerator load, string options = "")
{
    private readonly Dictionary<int, int> _qualities = [];

    /// <summary>The requests per second in each round.</summary>
    public List<double> PerSecond { get; } = [];

    /// <summary>The CPU time of the server and its children in each round, in milliseconds per request.</summary>
    public List<double> Cpu { get; } = [];

    /// <summary>Sets the quality of one image for the timed rounds. The default quality applies otherwise.</summary>
    public void SetQuality(int photo, double quality) =>
        _qualities[photo] = (int)Math.Clamp(Math.Round(quality), 1, 100);

    /// <summary>Converts one image. A quality of 0 selects the server's default.</summary>
    public Task<byte[]> ConvertAsync(int photo, int quality, CancellationToken cancellationToken) =>
        load.SendAsync(GetAddress(quality), job.Photos[photo], cancellationToken);

    /// <summary>Converts every image a number of times, and records the rates.</summary>
    public async Task RunAsync(int passes, int concurrency, CancellationToken cancellationToken)
    {
        var (count, cpu) = (job.Photos.Count, ProcessStats.GetCpuTime(server.ProcessId));
        var run = await load.RunAsync(
            i => (GetAddress(_qualities.GetValueOrDefault(i % count)), job.Photos[i % count]), passes * count,
            concurrency, cancellationToken);
        Cpu.Add((ProcessStats.GetCpuTime(server.ProcessId) - cpu).TotalMilliseconds / (passes * count));
        PerSecond.Add(run.PerSecond);
    }

    private Uri GetAddress(int quality) => new(
        server.Address,
        $"?width={job.Width}&format={job.Format}{options}" + (quality == 0 ? "" : $"&quality={quality}"));
}
