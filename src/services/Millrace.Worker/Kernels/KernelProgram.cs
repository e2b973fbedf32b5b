using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Millrace.Worker.Kernels;

/// <summary>
/// The program that runs as a kernel: either a native executable or an assembly run by the current .NET runtime.
/// </summary>
/// <param name="Path">The path of the executable.</param>
/// <param name="Arguments">The arguments that precede the kernel's own arguments.</param>
internal sealed record KernelProgram(string Path, IReadOnlyList<string> Arguments)
{
    private const string FileName = "Millrace.Kernel";

    /// <summary>
    /// Locates the kernel at the configured path or, by default, in the <c>kernel</c> directory next to the executable.
    /// </summary>
    /// <exception cref="FileNotFoundException">The kernel was not found.</exception>
    public static KernelProgram Find(string? configuredPath)
    {
        var path = configuredPath ?? System.IO.Path.Combine(AppContext.BaseDirectory, "kernel", FileName + ".dll");
        if (configuredPath is null && !File.Exists(path))
            path = SelectBuildForCpu(System.IO.Path.ChangeExtension(path, null));
        if (!File.Exists(path))
        {
            throw new FileNotFoundException(
                $"The kernel was not found at '{path}'. Run ./dev build, or publish the kernel with the service.",
                path);
        }
        return path.EndsWith(".dll", StringComparison.Ordinal)
            ? new KernelProgram(FindDotnetHost(), [path])
            : new KernelProgram(path, []);
    }

    /// <summary>
    /// Returns the path of the AVX2 build if it exists and the CPU supports it. Otherwise returns the given path.
    /// </summary>
    public static string SelectBuildForCpu(string path) =>
        Avx2.IsSupported && Bmi2.IsSupported && Fma.IsSupported && File.Exists(path + ".avx2") ? path + ".avx2" : path;

    // Use the installation that runs this process. Its runtime is in <root>/shared/Microsoft.NETCore.App/<version>/.
    private static string FindDotnetHost()
    {
        var runtime = System.IO.Path.TrimEndingDirectorySeparator(RuntimeEnvironment.GetRuntimeDirectory());
        var root = System.IO.Path.GetFullPath(System.IO.Path.Combine(runtime, "..", "..", ".."));
        var muxer = System.IO.Path.Combine(root, "dotnet");
        return File.Exists(muxer)
            ? muxer
            : throw new FileNotFoundException(
                $"The dotnet host was not found at '{muxer}'. Publish the kernel as a native executable.", muxer);
    }
}
