using Millrace.Worker.Kernels;

namespace Millrace.Bench;

/// <summary>Paths of the programs that bench/run publishes, and of the test corpus.</summary>
internal sealed record BenchPaths(string Root)
{
    public string Service => Published("millrace", "millrace");

    public string NativeKernel => KernelProgram.SelectBuildForCpu(Published("millrace", "kernel", "Millrace.Kernel"));

    public string SharpServer => Existing(Path.Combine(Root, "bench", "sharp", "server.mjs"));

    public string Corpus => Path.Combine(Root, "tests", "corpus");

    /// <summary>The directory of the images that the servers read by URL.</summary>
    public string Images { get => field ?? Path.GetFullPath(Corpus); init; }

    private string Published(params string[] parts) => Existing(Path.Combine([Root, "artifacts", "bench", .. parts]));

    private static string Existing(string path) => File.Exists(path)
        ? path
        : throw new FileNotFoundException($"'{path}' is missing. Run bench/run to create it.", path);
}
