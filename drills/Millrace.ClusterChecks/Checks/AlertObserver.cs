using System.Diagnostics;
using Millrace.Harness.Hosts;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks;

/// <summary>Records in the verdict what an operator sees in Prometheus and on the command line.</summary>
internal sealed class AlertObserver(CheckContext context, PrometheusServer prometheus, Verdict verdict)
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public Task WaitForAlertAsync(string alert, CancellationToken cancellationToken) =>
        UntilAsync(firing => firing.Contains(alert), $"{alert} fired", cancellationToken);

    public Task WaitForResolutionAsync(string alert, CancellationToken cancellationToken) =>
        UntilAsync(firing => !firing.Contains(alert), $"{alert} resolved", cancellationToken);

    /// <summary>Waits until the firing alerts satisfy the predicate.</summary>
    public Task UntilAsync(
        Func<IReadOnlyList<string>, bool> isWanted, string what, CancellationToken cancellationToken) =>
        UntilAsync(async () => isWanted(await prometheus.FiringAsync(cancellationToken)), what, cancellationToken);

    /// <summary>Waits until a query returns a series.</summary>
    public Task WaitForSeriesAsync(string query, string what, CancellationToken cancellationToken) => UntilAsync(
        async () => (await prometheus.QueryAsync(query, cancellationToken)).Count > 0, what, cancellationToken);

    /// <summary>Waits until a condition holds.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition, string what, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var holds = await condition();
        while (!holds && context.Time.GetElapsedTime(start) < WaitMax)
        {
            await Task.Delay(PollInterval, context.Time, cancellationToken);
            holds = await condition();
        }
        var alerts = (await prometheus.QueryAsync("ALERTS", cancellationToken))
            .Select(alert => $"{alert.Labels["alertname"]} {alert.Labels["alertstate"]}").Distinct();
        verdict.Expect(
            holds, $"{what} after {context.Time.GetElapsedTime(start).TotalSeconds:0} s ({string.Join(", ", alerts)})");
    }

    /// <summary>Runs <c>millrace</c> with the broker's credentials, and expects a text in its output.</summary>
    public async Task ExpectOutputAsync(string expected, CancellationToken cancellationToken, params string[] arguments)
    {
        var start = new ProcessStartInfo(context.Region.Options.ProgramPath, arguments);
        foreach (var (name, value) in context.Region.Environment())
        {
            if (name.StartsWith("MILLRACE_RABBIT_", StringComparison.Ordinal)) start.Environment[name] = value;
        }
        var output = (await Shell.CaptureAsync(start, cancellationToken)).Transcript;
        var isPrinted = output.Contains(expected, StringComparison.Ordinal);
        verdict.Expect(
            isPrinted,
            $"millrace {string.Join(' ', arguments.Take(2))} prints {expected}" + (isPrinted ? "" : $": {output}"));
    }
}
