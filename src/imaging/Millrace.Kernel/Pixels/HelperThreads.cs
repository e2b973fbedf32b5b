using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Shares work with the threads of libvips while processors are idle. Those threads exist anyway, so they need no room
/// under the limits of tasks and memory.
/// </summary>
internal sealed class HelperThreads
{
    // libvips has eight threads.
    private const int HelpersMax = 7;

    private readonly Action _work;
    private readonly object _gate = new();
    private ExceptionDispatchInfo? _error;
    private int _finished;

    private HelperThreads(Action work) => _work = work;

    /// <summary>The number of threads that the current request may use besides the main thread.</summary>
    public static int Available { get; set => field = Math.Min(value, HelpersMax); }

    /// <summary>Calls an action on this thread and on each available helper, and waits for all calls.</summary>
    /// <param name="callsMax">The number of concurrent calls that can find work.</param>
    /// <param name="work">Must not evaluate a libvips image, which could wait for these threads.</param>
    public static unsafe void Run(int callsMax, Action work)
    {
        var team = new HelperThreads(work);
        using var handle = new GCHandle<HelperThreads>(team);
        var (calls, wanted) = (1, Math.Min(callsMax, 1 + Available));
        while (calls < wanted && Vips.TryExecute(&Help, GCHandle<HelperThreads>.ToIntPtr(handle))) calls++;
        team.Work();
        team.Wait(calls);
    }

    [UnmanagedCallersOnly]
    private static void Help(nint team, nint unused) => GCHandle<HelperThreads>.FromIntPtr(team).Target.Work();

    [SuppressMessage("Design", "CA1031", Justification = "The exception is thrown again on the main thread.")]
    private void Work()
    {
        ExceptionDispatchInfo? error = null;
        try
        {
            _work();
        }
        catch (Exception exception)
        {
            error = ExceptionDispatchInfo.Capture(exception);
        }
        lock (_gate)
        {
            _error ??= error;
            _finished++;
            Monitor.Pulse(_gate);
        }
    }

    private void Wait(int calls)
    {
        lock (_gate)
        {
            while (_finished < calls) Monitor.Wait(_gate);
        }
        _error?.Throw();
    }
}
