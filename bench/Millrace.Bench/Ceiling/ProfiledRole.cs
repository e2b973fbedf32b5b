using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Bench.Ceiling;

/// <summary>An edge or a worker that was started with <see cref="GetEnvironment"/>.</summary>
internal sealed class ProfiledRole(RoleProcess role, string folder, IReadOnlyList<SerialSection> sections)
{
    private const string PauseMetric = "dotnet_gc_pause_time_seconds_total";

    public int Id => role.Id;

    /// <summary>Returns the runtime settings that make every lock and loop visible in a stack.</summary>
    public static Dictionary<string, string> GetEnvironment(string folder) => new()
    {
        ["DOTNET_PerfMapEnabled"] = "3",
        ["DOTNET_PerfMapJitDumpPath"] = folder,
        // The map omits precompiled code. A warm process has replaced the frequently used part of it anyway.
        ["DOTNET_ReadyToRun"] = "0",
        // A method with a lock statement has a finally block, and so keeps its own frame.
        ["DOTNET_JitInlineMethodsWithEH"] = "0",
    };

    /// <summary>Returns the total time for which garbage collection has paused the process.</summary>
    public async Task<TimeSpan> ReadPausesAsync(CancellationToken cancellationToken)
    {
        using var client = new HttpClient();
        var metrics = new Metrics(client);
        var seconds = await metrics.SumAsync([role.Start.Address], PauseMetric, _ => true, cancellationToken);
        return TimeSpan.FromSeconds(seconds);
    }

    /// <param name="recording">The file with the samples.</param>
    /// <param name="pauses">The pauses during the recording.</param>
    public SectionTimes Analyze(string title, string recording, int requests, TimeSpan pauses)
    {
        var map = new MethodMap(File.ReadLines(Path.Combine(folder, $"perf-{Id}.map")));
        var stacks = PerfRecording.Read(recording).Where(sample => sample.ProcessId == Id)
            .Select(sample => sample.GetMethods(map)).ToList();
        var times = SectionTimes.Calculate(
            sections, stacks, map.Methods, (double)PerfRecording.PeriodMicroseconds / requests);
        // Without a collection during the load, or without the metric, the mean pause is unknown.
        times[SectionTimes.Pauses] = pauses > TimeSpan.Zero ? pauses.TotalMicroseconds / requests : null;
        return new(title, times);
    }
}
