using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Roles;

namespace Millrace.Top;

/// <summary>
/// The <c>millrace top</c> command, which shows the live activity of a server or of a region's processes.
/// </summary>
internal static class TopCommand
{
    private static readonly Option<Uri[]> Servers = RoleOptions.Addresses(
        "--server", "URLs of the processes to monitor. Use a process's --metrics-urls address if it has one, or else "
            + "its --urls address.",
        "http://127.0.0.1:8080");

    private static readonly Option<int> Interval = RoleOptions.Integer(
        "--interval", "Refresh interval in seconds, from 1 to 60.", otherwise: 2, least: 1, most: 60);

    private static readonly Option<bool> Once = new("--once")
    {
        Description = "Measure over one interval, print the result and exit.",
    };

    private static readonly Option<bool> Json = new("--json")
    {
        Description = "Print one line of JSON per refresh instead of showing the full-screen view.",
    };

    public static Command Create()
    {
        var command = new Command("top", "Shows live request, queue, kernel and memory statistics.")
        {
            Servers, Interval, Once, Json,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var (once, json) = (parsed.GetValue(Once), parsed.GetValue(Json));
        if (!once && !json && Console.IsOutputRedirected)
            return RoleHost.Fail("The output is not a terminal. Use --once for a text snapshot, or use --json.");
        using var watch = new MetricsPoller(
            parsed.GetRequiredValue(Servers), TimeSpan.FromSeconds(parsed.GetValue(Interval)), TimeProvider.System);
        try
        {
            var first = await watch.NextAsync(cancellationToken);
            if (first.Members.All(member => member.Failure is not null)) return ReportUnreachable(first);
            if (once || json) await PrintAsync(watch, json, once, cancellationToken);
            else await ShowAsync(first, watch, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl+C is the normal way to exit.
        }
        return ExitCode.Done;
    }

    private static async Task PrintAsync(MetricsPoller watch, bool json, bool once, CancellationToken cancellationToken)
    {
        do
        {
            var overview = await watch.NextAsync(cancellationToken);
            Console.Out.WriteLine(
                json ? OverviewJson.Write(overview) : string.Join('\n', OverviewText.FormatLines(overview)));
        }
        while (!once);
    }

    private static async Task ShowAsync(Overview first, MetricsPoller watch, CancellationToken cancellationToken)
    {
        using var screen = new Screen();
        for (var overview = first; ; overview = await watch.NextAsync(cancellationToken))
            screen.Show(OverviewText.FormatLines(overview));
    }

    private static int ReportUnreachable(Overview overview)
    {
        foreach (var member in overview.Members)
            Console.Error.WriteLine($"millrace: {member.Address} {OverviewText.Sanitize(member.Failure!)}");
        return ExitCode.Failed;
    }
}
