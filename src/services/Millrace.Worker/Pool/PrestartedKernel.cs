using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// One kernel that is started before there is an image for it, so that a suspect waits for no start. Safe for any
/// number of threads.
/// </summary>
/// <param name="logger">Told when none can be started.</param>
internal sealed partial class PrestartedKernel(ILogger logger)
{
    private readonly Lock _lock = new();
    private KernelProcess? _waiting;
    private Task _starting = Task.CompletedTask;
    private bool _isClosed;

    /// <summary>The one that waits; null when none does.</summary>
    public KernelProcess? Waiting => Volatile.Read(ref _waiting);

    /// <summary>Begins to start one, unless one waits or is being started.</summary>
    /// <param name="start">Starts a kernel; cancelled when its supervisor closes.</param>
    public void Prepare(Func<Task<KernelProcess>> start)
    {
        lock (_lock)
        {
            if (!_isClosed && _waiting is null && _starting.IsCompleted) _starting = StartAsync(start);
        }
    }

    /// <returns>The one that waits, which is its taker's now; null when none does, or it is dead.</returns>
    public KernelProcess? Take() => Take(isDead: false);

    /// <returns>The one that waited, to be terminated; null when none does, or it lives.</returns>
    public KernelProcess? TakeDead() => Take(isDead: true);

    /// <summary>Starts no more.</summary>
    /// <returns>The last one, to be terminated; null when there is none.</returns>
    public async Task<KernelProcess?> CloseAsync()
    {
        Task starting;
        lock (_lock)
        {
            (starting, _isClosed) = (_starting, true);
        }
        await starting;
        return Interlocked.Exchange(ref _waiting, null);
    }

    private KernelProcess? Take(bool isDead)
    {
        var kernel = Waiting;
        return kernel is not null && kernel.IsClosed == isDead
            && Interlocked.CompareExchange(ref _waiting, null, kernel) == kernel ? kernel : null;
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever a start throws, the next suspect has its own.")]
    private async Task StartAsync(Func<Task<KernelProcess>> start)
    {
        try
        {
            Volatile.Write(ref _waiting, await start());
        }
        catch (OperationCanceledException)
        {
            // Its supervisor is closing.
        }
        catch (Exception exception)
        {
            LogNotStarted(exception);
        }
    }

    [LoggerMessage(2006, LogLevel.Warning,
        "No quarantine kernel could be started ahead; the next suspect image waits for a start of its own")]
    private partial void LogNotStarted(Exception exception);
}
