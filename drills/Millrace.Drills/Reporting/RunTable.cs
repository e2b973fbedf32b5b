using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Running;

namespace Millrace.Drills.Reporting;

/// <summary>Stores the results of drill runs, one JSON object per line.</summary>
internal sealed class RunTable(string path)
{
    /// <summary>The serializer options for results.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>
    /// The latest run of each drill, ordered by name. Inconclusive runs are ignored, so they cannot hide a failure.
    /// </summary>
    public IReadOnlyList<DrillVerdict> Runs =>
    [
        .. Read().Where(run => run.State is not CheckState.Unknown)
            .OrderByDescending(run => run.EndedAt).DistinctBy(run => run.Name)
            .OrderBy(run => run.Name, StringComparer.Ordinal),
    ];

    /// <summary>Appends a run to the file.</summary>
    public void Append(DrillVerdict run) => File.AppendAllText(path, JsonSerializer.Serialize(run, Json) + "\n");

    private IEnumerable<DrillVerdict> Read() => File.Exists(path)
        ? File.ReadLines(path).Select(line => JsonSerializer.Deserialize<DrillVerdict>(line, Json)!)
        : [];
}
