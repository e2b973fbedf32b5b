using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Testing;

/// <summary>A running millrace process. Disposal kills the process, and asserts that its kernels then exit.</summary>
internal sealed class MillraceProcess(ProcessStartInfo start) : ChildProcess(start)
{
    private readonly HashSet<int> _kernels = [];

    /// <summary>Returns the process IDs of the running kernels and tracks them for disposal.</summary>
    public IReadOnlyList<int> GetKernels()
    {
        var kernels = Processes.GetChildren(Id);
        _kernels.UnionWith(kernels);
        return kernels;
    }

    public static MillraceProcess Start(
        IEnumerable<string> arguments, params (string Name, string Value)[] environment) =>
        Start(TestFiles.Executable, arguments, environment);

    public static MillraceProcess Start(
        string executable, IEnumerable<string> arguments, IEnumerable<(string Name, string Value)> environment)
    {
        var start = new ProcessStartInfo(executable, arguments);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        return new(start);
    }

    /// <summary>Runs the executable to completion.</summary>
    public static async Task<(int ExitCode, byte[] Output, string Errors)> RunAsync(
        IEnumerable<string> arguments, byte[]? input = null, params (string Name, string Value)[] environment)
    {
        await using var process = Start(arguments, environment);
        await process.CloseInputAsync(input);
        return (await process.WaitForExitAsync(), process.Output, process.Errors);
    }

    public override async ValueTask DisposeAsync()
    {
        if (!HasExited)
        {
            GetKernels();
            Kill();
        }
        await Wait.UntilAsync(() => !_kernels.Any(Processes.IsRunning), "all kernels have exited");
        await base.DisposeAsync();
    }
}
