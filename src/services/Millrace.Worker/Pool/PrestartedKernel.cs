using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Holds one quarantine kernel that is started in advance, so that an image that must be converted in isolation does
/// not wait for kernel startup. Thread-safe.
/// </summary>
internal sealed partial class PrestartedKernel(ILogger logger)
{
    private readonly Lock _lock = new();
    private KernelProcess? _waiting;
    private Task _starting = Task.CompletedTask;
    private bool _isClosed;

    /// <summary>The prestarted kernel, or null if there is none.</summary>
    public KernelProcess? Waiting => Volatile.Read(ref _waiting);

    /// <summary>Starts a kernel in the background, unless one is already available or starting.</summary>
    /// <param name="start">Starts a kernel. It must be cancelled when the supervisor shuts down.</param>
    public void Prepare(Func<Task<KernelProcess>> start)
    {
        lock (_lock)
        {
            if (!_isClosed && _waiting is null && _starting.IsCompleted) _starting = StartAsync(start);
        }
    }

    /// <summary>
    /// Transfers the prestarted kernel to the caller. Returns null if there is none or it has exited.
    /// </summary>
    public KernelProcess? Take() => Take(isDead: false);

    /// <summary>
    /// Removes and returns the prestarted kernel if it has exited, so that it can be reaped. Otherwise returns null.
    /// </summary>
    public KernelProcess? TakeDead() => Take(isDead: true);

    /// <summary>Prevents further kernels from being started.</summary>
    /// <returns>The remaining kernel, which the caller must terminate, or null if there is none.</returns>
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

    [SuppressMessage("Design", "CA1031", Justification = "After any failure, a kernel is started on demand instead.")]
    private async Task StartAsync(Func<Task<KernelProcess>> start)
    {
        try
        {
            Volatile.Write(ref _waiting, await start());
        }
        catch (OperationCanceledException)
        {
            // The supervisor is shutting down.
        }
        catch (Exception exception)
        {
            LogNotStarted(exception);
        }
    }

    [LoggerMessage(2006, LogLevel.Warning,
        "Could not start a spare quarantine kernel for images suspected of causing crashes; one will be started "
        + "when it is needed")]
    private partial void LogNotStarted(Exception exception);
}
