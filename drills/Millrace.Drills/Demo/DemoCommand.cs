using System.CommandLine;
using System.Net;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;

namespace Millrace.Drills.Demo;

/// <summary>Runs <c>./dev demo region</c>, writes its page, and leaves no process behind.</summary>
internal static class DemoCommand
{
    private const int Interrupted = 130;

    private static readonly Option<bool> Keep = new("--keep")
    {
        Description = "Leave the region running after the last step, until Ctrl+C.",
    };

    public static RootCommand Create()
    {
        var root = new RootCommand("Take a local region through a series of faults. Run it with ./dev demo region.")
        {
            Keep,
        };
        root.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(Keep), cancellationToken));
        return root;
    }

    private static async Task<int> RunAsync(bool keeps, CancellationToken cancellationToken)
    {
        // All requests go to the loopback interface, so ignore a proxy in the environment.
        HttpClient.DefaultProxy = new WebProxy();
        var root = Directory.GetCurrentDirectory();
        var folder = Directory.CreateDirectory(Path.Combine(root, "artifacts/demo-region")).FullName;
        using var only = DrillSession.TryLock(folder);
        if (only is null) return Fail($"Another demo is running in {folder}. Wait for it to finish, or stop it.");
        Leftovers.KillAll();
        foreach (var old in Directory.EnumerateFiles(folder, "timeline.*")) File.Delete(old);
        try
        {
            return await ShowAsync(root, folder, keeps, cancellationToken);
        }
        catch (Exception exception) when (exception is OperationCanceledException || DemoRun.IsFailure(exception))
        {
            if (!cancellationToken.IsCancellationRequested)
                return Fail($"The demo cannot continue: {exception.Message}\nThe logs are in {folder}/region.");
            Console.Out.WriteLine("Interrupted. Stopping all processes.");
            return Interrupted;
        }
        finally
        {
            // The region's data is disposable, so this replaces a graceful shutdown.
            await Leftovers.KillStartedByAsync(Environment.ProcessId, Leftovers.Own);
        }
    }

    private static async Task<int> ShowAsync(
        string root, string folder, bool keeps, CancellationToken cancellationToken)
    {
        await using var lines = new StreamWriter(Path.Combine(folder, "history.jsonl"));
        using var view = new LiveView(Console.Out, IsTerminal, TimeProvider.System);
        var run = new DemoRun(DemoLoad.CreateOptions(root, Path.Combine(folder, "region")), view, TimeProvider.System);
        // After Ctrl+C, do not wait for the current fault to be healed.
        var report = await run.RunAsync(lines, cancellationToken).WaitAsync(cancellationToken);
        view.Dispose();
        var page = Path.Combine(folder, "timeline.html");
        await File.WriteAllTextAsync(page, DemoPage.Render(report), cancellationToken);
        await File.WriteAllTextAsync(Path.ChangeExtension(page, "svg"), TimelineChart.Draw(report), cancellationToken);
        Console.Out.WriteLine($"""

            {report.Summary}
            Duration:   {(int)view.Elapsed.TotalMinutes} min {view.Elapsed.Seconds} s
            Timeline:   {new Uri(page).AbsoluteUri}
            Logs:       {folder}/region
            """);
        if (keeps && report.IsComplete)
        {
            Console.Out.WriteLine("\nRestarting the processes that were stopped for the bill.");
            await LocalRegion.KeepAsync(await run.ResumeAsync(cancellationToken), cancellationToken);
        }
        return report.ExitCode;
    }

    private static bool IsTerminal =>
        !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb");

    private static int Fail(string message)
    {
        Console.Error.WriteLine(message);
        return DemoReport.Incomplete;
    }
}
