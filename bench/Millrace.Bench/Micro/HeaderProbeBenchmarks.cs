using BenchmarkDotNet.Attributes;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Bench.Micro;

/// <summary>Measures the header probe, which runs twice per request: in the edge and in the kernel.</summary>
public class HeaderProbeBenchmarks
{
    private static readonly Transform Narrow = new() { Width = 300 };
    private static readonly ImageLimits Limits = new();
    private byte[] _bytes = [];

    /// <summary>
    /// One photo per format, including a 304 KB baseline JPEG and a 175 KB progressive JPEG with 10 scans.
    /// </summary>
    [Params("p10-wine.jpg", "p09-umang.jpg", "other/kodak23.png", "other/seeding.webp", "other/seeding.avif")]
    public string File { get; set; } = "";

    [GlobalSetup]
    public void Load() => _bytes = System.IO.File.ReadAllBytes(
        Path.Combine(new BenchPaths(Directory.GetCurrentDirectory()).Corpus, File));

    [Benchmark]
    public ProbeOutcome Probe() => HeaderProbe.Read(_bytes);

    [Benchmark]
    public SourceCheckResult Check() => SourceCheck.Check(_bytes, Narrow, Limits);
}
