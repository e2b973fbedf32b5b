using Millrace.Worker.Kernels;
using static System.FormattableString;

namespace Millrace.Worker.Pool;

/// <summary>Decides how many kernels fit the processors, and the limits of memory and tasks.</summary>
internal static class PoolSizing
{
    private const long MiB = 1 << 20;

    // A kernel that converts ordinary photos, including its share of the server's buffers.
    private const long BusyKernelBytes = 80 * MiB;

    // The private memory of idle processes. Linux can evict their mapped libraries.
    private const long IdleKernelBytes = 12 * MiB;
    private const long IdleServerBytes = 80 * MiB;

    private const int KernelTasks = 13;

    // For each processor, the server has two threads of the garbage collector and one of the thread pool.
    private const int ServerTasksPerProcessor = 3;
    private const int ServerFixedTasks = 40;

    /// <summary>Returns one kernel per processor plus one, or as many as the limits allow, but at least one.</summary>
    public static int GetDefaultKernels(KernelPoolOptions options)
    {
        var kernels = (int)Math.Clamp(options.TotalMemoryBytesMax / BusyKernelBytes, 1, options.Processors + 1);
        while (kernels > 1 && FindShortage(options, kernels) is not null) kernels--;
        return kernels;
    }

    /// <exception cref="KernelStartException">A limit is too small for the pool to run.</exception>
    public static void Check(KernelPoolOptions options)
    {
        if (FindShortage(options, options.KernelsMax) is { } shortage) throw new KernelStartException(shortage);
    }

    public static int GetQuarantineKernels(int kernels) => Math.Max(1, kernels / 4);

    private static string? FindShortage(KernelPoolOptions options, int kernels)
    {
        // Quarantine kernels count in full for tasks, because a process that cannot start a thread crashes. A shortage
        // of memory only makes the worker retry a conversion.
        var regular = kernels + options.Spares;
        var bytes = IdleServerBytes + ((regular + 1) * IdleKernelBytes);
        var tasks = ServerFixedTasks + (options.Processors * ServerTasksPerProcessor)
            + ((regular + GetQuarantineKernels(kernels)) * KernelTasks);
        var pool = kernels == 1 ? "one kernel" : Invariant($"{kernels} kernels");
        var alternative = kernels == 1 ? "" : ", or lower Worker:Pool:Kernels (--kernels)";
        if (options.Group.LimitBytes is { } limit && limit < bytes)
        {
            return Invariant($"The memory limit of {limit / MiB} MiB is too small: Millrace needs at least ")
                + Invariant($"{bytes / MiB} MiB to run {pool}. Raise the limit (docker run --memory, ")
                + $"resources.limits.memory in Kubernetes, or MemoryMax= in systemd){alternative}.";
        }
        if (options.TaskLimit is not { } allowed || allowed.Tasks >= tasks) return null;
        return Invariant($"The limit of {allowed.Tasks} tasks is too small: Millrace needs about {tasks} threads to ")
            + Invariant($"run {pool} on {options.Processors} processors. Raise the limit ({allowed.Name})")
            + $"{alternative}.";
    }
}
