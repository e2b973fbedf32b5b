using System.Collections.Concurrent;
using System.Diagnostics;

namespace Millrace.Engines;

/// <summary>
/// Starts child processes that Linux kills when the current process exits for any reason. Each child requests SIGKILL
/// on the death of its parent. Linux treats the starting thread as the parent, so one thread that never exits starts
/// all children.
/// </summary>
internal static class EngineThread
{
    private const int PendingStartsMax = 64;

    private static readonly BlockingCollection<Action> Starts = StartThread();

    /// <summary>
    /// Starts a child process that is killed when the current process exits, even after the child calls exec.
    /// </summary>
    /// <param name="start">
    /// The program, arguments and environment. The program runs through setpriv and a shell.
    /// </param>
    /// <param name="output">The absolute path of the file that receives stdout and stderr.</param>
    public static Task<ChildProcess> StartAsync(ProcessStartInfo start, string output)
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
        var started = new TaskCompletionSource<ChildProcess>(TaskCreationOptions.RunContinuationsAsynchronously);
        Starts.Add(() => Start(bound, started));
        return started.Task;
    }

    private static void Start(ProcessStartInfo start, TaskCompletionSource<ChildProcess> started)
    {
        try
        {
            started.SetResult(new ChildProcess(start));
        }
        catch (InvalidOperationException exception)
        {
            started.SetException(exception);
        }
    }

    private static BlockingCollection<Action> StartThread()
    {
        var starts = new BlockingCollection<Action>(PendingStartsMax);
        new Thread(Run) { IsBackground = true, Name = "engines" }.Start();
        return starts;

        void Run()
        {
            foreach (var start in starts.GetConsumingEnumerable()) start();
        }
    }
}
