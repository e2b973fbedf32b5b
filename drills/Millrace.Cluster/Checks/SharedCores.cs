namespace Millrace.Cluster.Checks;

/// <summary>Runtime settings for the checks in which many busy .NET processes share two cores.</summary>
internal static class SharedCores
{
    /// <summary>
    /// Without these variables, the processes would recompile code for longer than a check runs, and their idle threads
    /// would spin while other processes have work.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Environment { get; } = new Dictionary<string, string>
    {
        ["DOTNET_TieredCompilation"] = "0",
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
    };
}
