using System.Diagnostics;
using System.Text;
using Millrace.Testing;

namespace Millrace.Tests;

/// <summary>
/// A running millrace process with captured output. Disposal kills the process and waits for its kernels to exit.
/// </summary>
internal sealed class MillraceProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly HashSet<int> _kernels = [];
    private readonly StringBuilder _errors = new();
    private readonly MemoryStream _output = new();
    private readonly Task _outputRead;
    private readonly Task _errorsRead;

    private MillraceProcess(Process process)
    {
        _process = process;
        _outputRead = ReadOutputAsync();
        _errorsRead = ReadErrorsAsync();
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public string Errors
    {
        get
        {
            lock (_errors) return _errors.ToString();
        }
    }

    public byte[] Output
    {
        get
        {
            lock (_output) return _output.ToArray();
        }
    }

    public string OutputText => Encoding.UTF8.GetString(Output);

    /// <summary>Returns the process IDs of the running kernels and tracks them for disposal.</summary>
    public IReadOnlyList<int> GetKernels()
    {
        var kernels = Signals.GetChildren(Id);
        _kernels.UnionWith(kernels);
        return kernels;
    }

    public static MillraceProcess Start(
        IEnumerable<string> arguments, params (string Name, string Value)[] environment) =>
        Start(TestFiles.Executable, arguments, environment);

    public static MillraceProcess Start(
        string executable, IEnumerable<string> arguments, IEnumerable<(string Name, string Value)> environment)
    {
        var start = new ProcessStartInfo(executable, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment) start.Environment[name] = value;
        return new MillraceProcess(Process.Start(start)!);
    }

    /// <summary>Runs the executable to completion.</summary>
    public static async Task<(int ExitCode, byte[] Output, string Errors)> RunAsync(
        IEnumerable<string> arguments, byte[]? input = null, params (string Name, string Value)[] environment)
    {
        await using var process = Start(arguments, environment);
        await process.WriteAsync(input ?? []);
        return (await process.WaitForExitAsync(), process.Output, process.Errors);
    }

    /// <summary>
    /// Waits until the process has exited and all its output has been read, and returns the exit code.
    /// </summary>
    public async Task<int> WaitForExitAsync()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(Wait.DefaultTimeout);
        await _process.WaitForExitAsync(patience.Token);
        await Task.WhenAll(_outputRead, _errorsRead).WaitAsync(patience.Token);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            GetKernels();
            Signals.Send(Id, Signals.Kill);
            await _process.WaitForExitAsync(CancellationToken.None);
        }
        await Wait.UntilAsync(() => !_kernels.Any(Signals.IsRunning), "all kernels have exited");
        _process.Dispose();
        await _output.DisposeAsync();
    }

    private async Task WriteAsync(byte[] input)
    {
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(input, TestContext.Current.CancellationToken);
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The process exited without reading all of its input.
        }
    }

    private async Task ReadOutputAsync()
    {
        var buffer = new byte[64 * 1024];
        while (await _process.StandardOutput.BaseStream.ReadAsync(buffer) is > 0 and var read)
        {
            lock (_output) _output.Write(buffer, 0, read);
        }
    }

    private async Task ReadErrorsAsync()
    {
        while (await _process.StandardError.ReadLineAsync() is { } line)
        {
            lock (_errors) _errors.Append(line).Append('\n');
        }
    }
}
