using System.Globalization;
using System.Text;
using Millrace.Harness.Running;

namespace Millrace.Drills.Faults;

/// <summary>Restarts an edge or worker with a wrong clock. Healing restarts it with the correct clock.</summary>
internal sealed class ClockFault(RunningRegion region, string name, TimeSpan ahead) : IFault
{
    // Every line of the JSON log has a timestamp.
    private const string Stamp = "\"Timestamp\":\"";
    private RoleStart? _originalStart;
    private long _logOffset;

    public string Name => string.Create(
        CultureInfo.InvariantCulture, $"the clock of {name} is {ahead.TotalMinutes:0} minutes ahead");

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var role = Find();
        _originalStart = role.Start;
        await role.StopAsync();
        _logOffset = new FileInfo(_originalStart.LogPath).Length;
        var environment = new Dictionary<string, string>(_originalStart.Environment);
        foreach (var (key, value) in FakeClockEnvironment.Ahead(ahead)) environment[key] = value;
        await region.RestartAsync(role, cancellationToken, _originalStart with { Environment = environment });
    }

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        var path = Find().Start.LogPath;
        await using var log = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        log.Seek(_logOffset, SeekOrigin.Begin);
        using var reader = new StreamReader(log, Encoding.UTF8);
        var text = await reader.ReadToEndAsync(cancellationToken);
        var at = text.LastIndexOf(Stamp, StringComparison.Ordinal) + Stamp.Length;
        var end = at < Stamp.Length ? -1 : text.IndexOf('"', at);
        if (end < 0) return null;
        var off = DateTimeOffset.Parse(text[at..end], CultureInfo.InvariantCulture) - TimeProvider.System.GetUtcNow();
        return off < ahead / 2 ? null : string.Create(
            CultureInfo.InvariantCulture, $"its log timestamps are {off.TotalMinutes:0} minutes ahead");
    }

    public Task HealAsync(CancellationToken cancellationToken) =>
        region.RestartAsync(Find(), cancellationToken, _originalStart);

    private RoleProcess Find() => region.Edges.Concat(region.Workers).Single(role => role.Name == name);
}
