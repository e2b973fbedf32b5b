namespace Millrace.Kernel.Sandbox;

/// <summary>Resource limits that the operating system enforces even if the worker is suspended or has exited.</summary>
internal static class ResourceLimits
{
    private const ulong Unlimited = ulong.MaxValue;

    /// <summary>
    /// Limits the data segment and CPU time, and disables core dumps, which would contain customer images.
    /// </summary>
    /// <returns>A description of each limit that could not be set.</returns>
    public static IEnumerable<string> Set(long dataBytesMax)
    {
        var data = (ulong)dataBytesMax;
        if (!Set(Posix.ResourceData, data, data)) yield return "RLIMIT_DATA cannot be set";
        if (!Set(Posix.ResourceCore, 0, 0)) yield return "RLIMIT_CORE cannot be set";
        if (!AllowCpuSeconds(60)) yield return "RLIMIT_CPU cannot be set";
    }

    /// <summary>
    /// Sets the CPU limit relative to the CPU time used so far, so that each image gets the same allowance.
    /// </summary>
    public static bool AllowCpuSeconds(int seconds)
    {
        var used = Environment.CpuUsage.TotalTime.TotalSeconds;
        return Set(Posix.ResourceCpu, (ulong)(used + seconds) + 1, Unlimited);
    }

    private static bool Set(int resource, ulong soft, ulong hard)
    {
        var limit = new Posix.ResourceLimit { Soft = soft, Hard = hard };
        return Posix.setrlimit(resource, in limit) == 0;
    }
}
