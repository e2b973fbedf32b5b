using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Harness.Hosts;

namespace Millrace.ClusterChecks.Checks;

/// <summary>
/// Takes screenshots of the dashboards. Chromium opens packaging/monitoring/dashboards.html, which queries Prometheus
/// for every panel.
/// </summary>
internal static partial class DashboardScreenshots
{
    private const string Size = "--window-size=1200,1250";
    private static readonly string[] Dashboards = ["service", "queue", "workers", "tenants", "billing"];

    /// <summary>
    /// Saves a screenshot of each dashboard in the region's directory and verifies that every panel's query succeeded.
    /// </summary>
    /// <param name="shown">The time range to display.</param>
    public static async Task TakeAsync(
        CheckContext context, Uri prometheus, TimeSpan shown, Verdict verdict, CancellationToken cancellationToken)
    {
        foreach (var name in Dashboards)
        {
            var page = new UriBuilder("file", "")
            {
                Path = Path.Combine(context.Region.Options.Root, "packaging/monitoring/dashboards.html"),
                Query = $"prometheus={prometheus.GetLeftPart(UriPartial.Authority)}&dashboard={name}&scrape=2&minutes="
                    + shown.TotalMinutes.ToString("0.0", CultureInfo.InvariantCulture),
            }.Uri;
            var picture = Path.Combine(context.Region.Folder, $"dashboard-{name}.png");
            await BrowseAsync(context, page, $"--screenshot={picture}", cancellationToken);
            var text = await BrowseAsync(context, page, "--dump-dom", cancellationToken);
            var (panels, failures) = (Section().Count(text), Failure().Count(text));
            var empty = string.Join("; ", Empty().Matches(text).Select(match => match.Groups[1].Value));
            verdict.Expect(
                File.Exists(picture) && panels > 0 && failures == 0,
                $"{picture}: {panels} panels, {failures} failed{(empty.Length == 0 ? "" : ", no data in: " + empty)}");
        }
    }

    // The browser can reach only the local machine.
    private static async Task<string> BrowseAsync(
        CheckContext context, Uri page, string what, CancellationToken cancellationToken)
    {
        string[] arguments =
        [
            "--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking",
            "--disable-component-update", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", Size,
            "--virtual-time-budget=20000",
            $"--user-data-dir={Path.Combine(context.Region.Folder, "browser")}", what, page.AbsoluteUri,
        ];
        return (await Shell.CaptureAsync(new ProcessStartInfo("chromium", arguments), cancellationToken)).Output;
    }

    [GeneratedRegex("<section>")]
    private static partial Regex Section();

    [GeneratedRegex("<p class=\"failure\">")]
    private static partial Regex Failure();

    [GeneratedRegex("<h2>([^<]*)</h2>(?:(?!<section>).)*<p class=\"empty\">", RegexOptions.Singleline)]
    private static partial Regex Empty();
}
