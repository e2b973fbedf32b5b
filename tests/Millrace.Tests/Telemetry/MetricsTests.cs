using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Millrace.Tests.Serve;

namespace Millrace.Tests.Telemetry;

/// <summary>Verifies that metrics are exposed from startup and on the configured listener.</summary>
public sealed partial class MetricsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Metrics_OfNewProcesses_IncludeAllDocumentedMetrics()
    {
        using var data = new TemporaryDirectory();
        var secret = data.Write("secret", "a-secret-of-the-whole-cluster-of-tests"u8.ToArray());
        var pages = new StringBuilder();
        await using var server = MillraceProcess.Start(
            ["serve", "--urls", "http://127.0.0.1:0", "--data", data["serve"]]);
        pages.Append(await ScrapeAsync(server));
        await using var edge = MillraceProcess.Start(
            ["edge", "--open", "--urls", "http://127.0.0.1:0", "--internal-urls", "http://127.0.0.1:0", "--brokers",
                "amqp://127.0.0.1:1", "--secret-file", secret],
            ("Metering__Enabled", "false"), ("MILLRACE_RABBIT_USER", "me"), ("MILLRACE_RABBIT_PASSWORD", "mine"));
        var ofEdge = await ScrapeAsync(edge);
        pages.Append(ofEdge);
        var plans = data.Write("plans.json", """{"plans": {}, "tenants": {}}"""u8.ToArray());
        await using var billing = MillraceProcess.Start(
            ["bill", "--urls", "http://127.0.0.1:0", "--plans", plans],
            ("Storage__Files__Folder", data["objects"]), ("Billing__WorkFolder", data["work"]));
        pages.Append(await ScrapeAsync(billing));

        var documented = Documents.Tables("runbook.md", "operations.md", "api.md")
            .SelectMany(Names).Distinct().ToList();
        var all = pages.ToString();

        Assert.True(documented.Count > 60, $"Only {documented.Count} metrics were found in the documents.");
        Assert.DoesNotContain(documented, name => !IsHistogram(name) && !IsExposed(name, all));
        Assert.DoesNotContain(Monitored(), name => !all.Contains($"# TYPE {name} ", StringComparison.Ordinal));
        Assert.Matches("millrace_storage_duration_seconds_bucket{.*,le=\"0.01\"} ", all);
        Assert.Contains("cause=\"memory\"} 0", all, StringComparison.Ordinal);
        Assert.Contains("node=\"0\",outcome=\"failed\"", ofEdge, StringComparison.Ordinal);
        Assert.DoesNotContain("127.0.0.1:1\"", ofEdge, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Metrics_WithASeparateListener_AreServedOnlyThere()
    {
        using var data = new TemporaryDirectory();
        await using var server = MillraceProcess.Start(
            [.. Service.Arguments(data), "--metrics-urls", "http://127.0.0.1:0"]);
        using var client = await ClientAsync(server);

        using var refused = await client.GetAsync("/metrics", Cancel);
        var own = new Uri(MetricsListenerUrl().Match(server.Errors).Groups[1].Value);
        var page = await client.GetStringAsync(new Uri(own, "/metrics"), Cancel);
        using var nothingElse = await client.GetAsync(new Uri(own, "/health/live"), Cancel);

        Assert.Equal(HttpStatusCode.NotFound, refused.StatusCode);
        Assert.Contains("millrace_edge_requests_total{", page, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, nothingElse.StatusCode);
    }

    private static async Task<string> ScrapeAsync(MillraceProcess process)
    {
        using var client = await ClientAsync(process);
        return await client.GetStringAsync("/metrics", Cancel);
    }

    private static async Task<HttpClient> ClientAsync(MillraceProcess process)
    {
        await Wait.UntilAsync(
            () => process.HasExited || process.OutputText.Contains('\n', StringComparison.Ordinal),
            "the server is ready");
        process.GetKernels();
        var match = Address().Match(process.OutputText);
        Assert.True(match.Success, $"Unexpected output: {process.OutputText} {process.Errors}");
        // Accept compressed responses, as Prometheus does.
        var handler = new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.All };
        return new HttpClient(handler) { BaseAddress = new Uri(match.Value), Timeout = Wait.DefaultTimeout };
    }

    /// <summary>
    /// Returns the metric names in a table row. An abbreviated name such as <c>.lost</c> belongs to the component of
    /// the preceding name.
    /// </summary>
    private static IEnumerable<string> Names(string row)
    {
        var component = "";
        foreach (Match match in Metric().Matches(row.Split('|')[1]))
        {
            var name = match.Groups[1].Value;
            if (name[0] != '.') component = string.Join('.', name.Split('.').Take(2));
            if (component.Length > 0) yield return name[0] == '.' ? component + name : name;
        }
    }

    // Returns the metrics used by alert rules and dashboards. An alert on a metric that no process exposes would never
    // fire.
    private static IEnumerable<string> Monitored() => Directory
        .EnumerateFiles(Path.Combine(Documents.Root(), "packaging", "monitoring"), "*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is ".yml" or ".json")
        .SelectMany(file => Series().Matches(File.ReadAllText(file))).Select(match => match.Value).Distinct()
        .Where(name => !name.EndsWith("_bucket", StringComparison.Ordinal));

    // The Prometheus text format omits a histogram until its first measurement.
    private static bool IsHistogram(string name) => Times().IsMatch(name);

    private static bool IsExposed(string name, string pages) => Regex.IsMatch(
        pages, $"^{Regex.Escape(name.Replace('.', '_'))}(_[a-z]+)*{{", RegexOptions.Multiline);

    [GeneratedRegex("`(millrace(?:\\.[a-z_]+)+|(?:\\.[a-z_]+)+)`")]
    private static partial Regex Metric();

    [GeneratedRegex(@"\bmillrace(?:_[a-z]+){2,}\b")]
    private static partial Regex Series();

    [GeneratedRegex("\\.(duration|wait|confirm)$")]
    private static partial Regex Times();

    [GeneratedRegex(@"http://127\.0\.0\.1:\d+")]
    private static partial Regex Address();

    [GeneratedRegex(@"Serving metrics only on (http://127\.0\.0\.1:\d+)")]
    private static partial Regex MetricsListenerUrl();
}
