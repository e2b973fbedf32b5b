using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Millrace.Harness.Running;

namespace Millrace.Harness.Watch;

/// <summary>A Prometheus server that monitors a region with the project's alert rules.</summary>
internal sealed partial class PrometheusServer : IAsyncDisposable
{
    private readonly RoleProcess _process;
    private readonly HttpClient _client;

    private PrometheusServer(RoleProcess process) =>
        (_process, _client) = (process, new HttpClient { BaseAddress = process.Start.Address });

    /// <summary>The server's URL.</summary>
    public Uri Address => _process.Start.Address;

    /// <summary>Starts Prometheus.</summary>
    /// <param name="address">The URL to listen on.</param>
    /// <param name="folder">Directory for the configuration, data and log.</param>
    /// <param name="rules">The alert rules, as YAML.</param>
    /// <param name="members">The processes to scrape, with their roles.</param>
    /// <exception cref="InvalidOperationException">Prometheus did not start.</exception>
    public static async Task<PrometheusServer> StartAsync(
        Uri address, string folder, string rules, IEnumerable<(string Role, Uri Address)> members,
        CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "alerts.yml"), rules, cancellationToken);
        var settings = Path.Combine(folder, "prometheus.yml");
        await File.WriteAllTextAsync(settings, Settings(members), cancellationToken);
        string[] arguments =
        [
            $"--config.file={settings}", $"--storage.tsdb.path={Path.Combine(folder, "data")}",
            $"--web.listen-address={address.Authority}",
        ];
        var start = new RoleStart(
            "prometheus", "prometheus", arguments, new Dictionary<string, string>(),
            Path.Combine(folder, "prometheus.log"), address, null);
        return new PrometheusServer(await RoleProcess.StartAsync(start, cancellationToken));
    }

    /// <summary>
    /// Divides every "for" duration and range window in the rules by a factor, so that alerts fire and resolve sooner.
    /// Thresholds do not change.
    /// </summary>
    public static string ScaleDurations(string rules, int factor) => Time().Replace(rules, time =>
    {
        var unit = time.Groups[3].Value switch { "s" => 1, "m" => 60, _ => 3600 };
        var seconds = int.Parse(time.Groups[2].Value, CultureInfo.InvariantCulture) * unit / factor;
        return string.Create(CultureInfo.InvariantCulture, $"{time.Groups[1].Value}{seconds}s");
    });

    /// <summary>Returns the names of the firing alerts.</summary>
    public async Task<IReadOnlyList<string>> FiringAsync(CancellationToken cancellationToken) =>
    [
        .. (await QueryAsync("ALERTS{alertstate=\"firing\"}", cancellationToken))
            .Select(series => series.Labels["alertname"]).Distinct().Order(StringComparer.Ordinal),
    ];

    /// <summary>Runs an instant query.</summary>
    /// <exception cref="HttpRequestException">The query is invalid.</exception>
    public async Task<IReadOnlyList<(IReadOnlyDictionary<string, string> Labels, double Value)>> QueryAsync(
        string query, CancellationToken cancellationToken)
    {
        using var answer = JsonDocument.Parse(await _client.GetStringAsync(
            new Uri("/api/v1/query?query=" + Uri.EscapeDataString(query), UriKind.Relative), cancellationToken));
        return
        [
            .. answer.RootElement.GetProperty("data").GetProperty("result").EnumerateArray().Select(series => (
                (IReadOnlyDictionary<string, string>)series.GetProperty("metric")
                    .Deserialize<Dictionary<string, string>>()!,
                double.Parse(series.GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture))),
        ];
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _process.DisposeAsync();
    }

    private static string Settings(IEnumerable<(string Role, Uri Address)> members)
    {
        var text = new StringBuilder("""
            global: { scrape_interval: 2s, evaluation_interval: 1s }
            rule_files: [alerts.yml]
            scrape_configs:
              - job_name: millrace
                static_configs:

            """);
        foreach (var (role, address) in members)
            text.Append("      - { targets: [\"" + address.Authority + "\"], labels: { role: " + role + " } }\n");
        return text.ToString();
    }

    [GeneratedRegex(@"(for: |\[)(\d+)([smh])")]
    private static partial Regex Time();
}
