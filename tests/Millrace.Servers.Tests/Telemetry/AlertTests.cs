using System.Text.RegularExpressions;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Telemetry;

/// <summary>Verifies that the alert rules, their tests and the runbook sections cover the same set of alerts.</summary>
public sealed partial class AlertTests
{
    private static readonly string Monitoring = Path.Combine(TestFiles.Root, "packaging", "monitoring");

    [Fact]
    public void Alerts_EachHaveARunbookSectionAndATest()
    {
        var alerts = Names(Rule(), Path.Combine(Monitoring, "alerts.yml"));

        Assert.True(alerts.Count > 10, $"Only {alerts.Count} alerts were found.");
        Assert.Equal(alerts, Names(Section(), Path.Combine(TestFiles.Root, "docs", "operate", "runbook.md")));
        Assert.Equal(alerts, Names(Case(), Path.Combine(Monitoring, "alerts.test.yml")));
    }

    private static SortedSet<string> Names(Regex name, string path) =>
        new(name.Matches(File.ReadAllText(path)).Select(match => match.Groups[1].Value), StringComparer.Ordinal);

    [GeneratedRegex(@"- alert: (\w+)")]
    private static partial Regex Rule();

    [GeneratedRegex(@"^### (Millrace\w+)$", RegexOptions.Multiline)]
    private static partial Regex Section();

    [GeneratedRegex(@"alertname: (\w+)")]
    private static partial Regex Case();
}
