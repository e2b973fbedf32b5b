using System.Globalization;
using System.Text.Json;
using Millrace.Drills.Checkers;
using Millrace.Drills.History;
using Millrace.Drills.Running;

namespace Millrace.Drills.Reporting;

/// <summary>
/// Writes the output of a drill run: a directory with the history, verdict and chart, and a line in the run table.
/// </summary>
internal sealed class RunDirectory
{
    private static readonly JsonSerializerOptions Readable = new(RunTable.Json) { WriteIndented = true };
    private readonly RunTable _table;

    /// <param name="drills">Parent directory of all runs.</param>
    /// <param name="at">Start time of the run.</param>
    public RunDirectory(string drills, RunTable table, string drill, int seed, DateTimeOffset at)
    {
        _table = table;
        var stamp = at.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        Path = System.IO.Path.Combine(drills, FormattableString.Invariant($"{stamp}-{drill}-{seed}"));
        Directory.CreateDirectory(Path);
    }

    public string Path { get; }

    /// <summary>Opens the history file for writing.</summary>
    public TextWriter OpenHistory() => new StreamWriter(System.IO.Path.Combine(Path, "history.jsonl"));

    /// <summary>Writes the verdict, the chart and the run table line.</summary>
    /// <param name="counts">Whether to add the run to the table. False for runs with an injected bug.</param>
    public void Write(DrillVerdict verdict, bool counts)
    {
        File.WriteAllText(In("verdict.json"), JsonSerializer.Serialize(verdict, Readable));
        var title = $"{verdict.Name}, seed {verdict.Seed}: {verdict.StateText}";
        File.WriteAllText(In("picture.svg"), DrillChart.Draw(title, verdict.Facts!));
        if (counts) _table.Append(verdict);
    }

    /// <summary>Lists every failed request in failures.txt, and returns the lines.</summary>
    public IReadOnlyList<string> WriteFailures(HistoryRecorder history)
    {
        var facts = new HistoryIndex(history.Entries);
        var lines = FailedRequests.Describe(facts, FailedRequests.FindAll(facts), history.StartedAt).ToList();
        File.WriteAllLines(In("failures.txt"), lines);
        return lines;
    }

    /// <summary>Copies the region's logs, which the next region overwrites.</summary>
    public void CopyLogs(string regionFolder)
    {
        Directory.CreateDirectory(In("logs"));
        foreach (var log in Directory.EnumerateFiles(regionFolder, "*.log"))
            File.Copy(log, System.IO.Path.Combine(In("logs"), System.IO.Path.GetFileName(log)), overwrite: true);
        foreach (var log in Directory.EnumerateFiles(System.IO.Path.Combine(regionFolder, "brokers", "log"), "*.log"))
            File.Copy(log, System.IO.Path.Combine(In("logs"), System.IO.Path.GetFileName(log)), overwrite: true);
    }

    private string In(string name) => System.IO.Path.Combine(Path, name);
}
