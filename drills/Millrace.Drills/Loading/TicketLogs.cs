using Millrace.Drills.History;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Loading;

/// <summary>Copies the ticket events that edges and workers log during a drill into its history.</summary>
internal sealed class TicketLogs
{
    private static readonly TimeSpan AheadMax = TimeSpan.FromMinutes(1);
    private readonly IReadOnlyList<(string Path, long From)> _logs;

    /// <summary>Starts at the current end of each log.</summary>
    public TicketLogs(IEnumerable<string> paths) =>
        _logs = [.. paths.Select(path => (path, new FileInfo(path).Length))];

    /// <summary>Appends the events that have been logged since construction.</summary>
    public void ReadInto(HistoryRecorder history)
    {
        foreach (var (path, from) in _logs)
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            stream.Seek(from, SeekOrigin.Begin);
            using var reader = new StreamReader(stream);
            while (reader.ReadLine() is { } line)
            {
                // The last line of a killed process may be truncated.
                if (line.EndsWith('}') && TicketTrace.Read(line) is { } trace && IsTimed(trace))
                    Add(history, Path.GetFileNameWithoutExtension(path), trace);
            }
        }
    }

    // Events from a process with a wrong clock cannot be ordered.
    private static bool IsTimed(TicketTrace trace) =>
        trace.At <= TimeProvider.System.GetUtcNow() + AheadMax;

    private static void Add(HistoryRecorder history, string process, TicketTrace trace) => history.AppendAt(
        new HistoryEntry
        {
            Process = process,
            F = trace.Step is TicketStep.Leased ? Operation.Start : Operation.Enqueue,
            Type = trace.Step is TicketStep.Enqueueing ? EntryType.Invoke : EntryType.Ok,
            Key = trace.Job.ToString(),
            Tenant = trace.Tenant,
            Lane = trace.Lane,
            Deliveries = trace.Deliveries,
        },
        trace.At);
}
