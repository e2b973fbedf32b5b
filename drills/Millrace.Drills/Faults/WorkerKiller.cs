using System.Text;
using System.Text.Json;
using Millrace.Harness.Running;

namespace Millrace.Drills.Faults;

/// <summary>
/// Simulates an image that escapes its kernel by killing any worker that passes an image of the given tenants to a
/// kernel. The worker is restarted immediately, as a service manager would do. Leasing a ticket alone does not kill a
/// worker.
/// </summary>
internal sealed class WorkerKiller(
    RunningRegion region, Func<string, Target> role, IReadOnlySet<string> tenants, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private readonly Dictionary<string, long> _read = [];
    private readonly KernelStartParser _starts = new(tenants);

    /// <summary>Number of workers killed.</summary>
    public int Killed { get; private set; }

    /// <summary>Follows the ticket events in the edges' logs until canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        // Read the existing log lines first to learn the workers' names.
        foreach (var edge in region.Edges) _ = NewLines(edge.Start.LogPath).Select(_starts.ParseLine).ToList();
        // A restart takes seconds, during which other workers may receive the image, so do not wait for it here.
        var starts = new List<Task>();
        while (!stop.IsCancellationRequested)
        {
            var lines = region.Edges.SelectMany(edge => NewLines(edge.Start.LogPath));
            foreach (var name in lines.Select(_starts.ParseLine).OfType<string>().Distinct().ToList())
            {
                var worker = role(name);
                await worker.KillAsync();
                Killed++;
                starts.Add(worker.StartAsync(CancellationToken.None));
            }
            await Task.Delay(PollInterval, time, CancellationToken.None);
        }
        await Task.WhenAll(starts);
    }

    private string[] NewLines(string path)
    {
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        stream.Seek(_read.GetValueOrDefault(path), SeekOrigin.Begin);
        using var reader = new StreamReader(stream);
        var text = reader.ReadToEnd();
        // The last line may be incomplete.
        var whole = text.LastIndexOf('\n') + 1;
        _read[path] = _read.GetValueOrDefault(path) + Encoding.UTF8.GetByteCount(text.AsSpan(0, whole));
        return text[..whole].Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}

/// <summary>Parses edge logs to detect when a worker passes an image of the given tenants to a kernel.</summary>
internal sealed class KernelStartParser(IReadOnlySet<string> tenants)
{
    private readonly Dictionary<string, string> _names = [];
    private readonly HashSet<string> _jobs = [];

    /// <summary>Processes the next log line.</summary>
    /// <returns>The worker's name if the line reports such an image; otherwise null.</returns>
    public string? ParseLine(string line)
    {
        if (!line.EndsWith('}')) return null;
        using var entry = JsonDocument.Parse(line);
        if (!entry.RootElement.TryGetProperty("State", out var state)) return null;
        if (Text(state, "Instance") is { } instance && Text(state, "Kernels") is not null)
            _names[instance] = Text(state, "Worker")!;
        if (Text(state, "Tenant") is { } tenant && tenants.Contains(tenant) && Text(state, "Job") is { } sent)
            _jobs.Add(sent);
        if (Text(state, "Step") != "Started" || !_jobs.Contains(Text(state, "Job")!)) return null;
        return _names[Text(state, "Worker")!];
    }

    private static string? Text(JsonElement state, string name) =>
        state.TryGetProperty(name, out var value) ? value.ToString() : null;
}
