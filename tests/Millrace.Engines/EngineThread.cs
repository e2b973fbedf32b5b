using System.Collections.Concurrent;
using System.Diagnostics;

namespace Millrace.Engines;

/// <summary>
/// Starts child processes that Linux kills when the current process exits for any reason. Each child requests SIGKILL
/// on the death of its parent. Linux treats the starting thread as the parent, so one dedicated thread starts all
/// children and runs until disposal.
/// </summary>
internal sealed class EngineThread : IDisposable
{
    private const int StartsMax = 64;

    private readonly BlockingCollection<Action> _starts = new(StartsMax);

    public EngineThread()
    {
        var thread = new Thread(Run) { IsBackground = true, Name = "engines" };
        thread.Start();
    }

    /// <summary>
    /// Starts a child process that is killed when the current process exits, even after the child calls exec.
    /// </summary>
    /// <param name="start">
    /// The program, arguments and environment. The program runs through setpriv and a shell.
    /// </param>
    /// <param name="output">The absolute path of the file that receives stdout and stderr.</param>
    public Task<Process> StartAsync(ProcessStartInfo start, string output)
    {
        const string become = "exec \"$@\" >>\"$0\" 2>&1 </dev/null";
        IEnumerable<string> arguments =
            ["--pdeathsig", "KILL", "--", "sh", "-c", become, output, start.FileName, .. start.ArgumentList];
        var bound = new ProcessStartInfo("setpriv", arguments)
        {
            WorkingDirectory = start.WorkingDirectory,
        };
        bound.Environment.Clear();
        foreach (var (name, value) in start.Environment)
        {
            bound.Environment[name] = value;
        }
        var started = new TaskCompletionSource<Process>(TaskCreationOptions.RunContinuationsAsynchronously);
        _starts.Add(() => Start(bound, started));
        return started.Task;
    }

    /// <summary>Stops the thread, which kills all child processes that are still running.</summary>
    public void Dispose() => _starts.CompleteAdding();

    private static void Start(ProcessStartInfo start, TaskCompletionSource<Process> started)
    {
        try
        {
            started.SetResult(Process.Start(start)!);
        }
        catch (Exception exception)
            when (exception is System.ComponentModel.Win32Exception or InvalidOperationException)
        {
            started.SetException(exception);
        }
    }

    private void Run()
    {
        foreach (var start in _starts.GetConsumingEnumerable())
        {
            start();
        }
        _starts.Dispose();
    }
}
