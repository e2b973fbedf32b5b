using System.Text.Json;
using Millrace.Drills.Checkers;
using Millrace.Drills.Reporting;
using Millrace.Drills.Running;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;

namespace Millrace.Drills;

/// <summary>Runs drills in sequence, reusing regions where possible, and reports the results.</summary>
/// <param name="root">Root directory of the repository.</param>
/// <param name="drills">Parent directory of the region and run directories.</param>
/// <param name="table">Receives one line per run.</param>
internal sealed class DrillSession(string root, string drills, RunTable table, TimeProvider time)
{
    private readonly List<(string Text, CheckState State)> _results = [];

    /// <summary>The seed of the first round, which selects the targets of faults. Each later round adds one.</summary>
    public required int Seed { get; init; }

    /// <summary>How long to repeat the rounds. At least one round always runs.</summary>
    public required TimeSpan Length { get; init; }

    /// <summary>The value of --jobs.</summary>
    public required int JobCount { get; init; }

    /// <summary>Name of the bug to inject, or null for none.</summary>
    public required string? Sabotage { get; init; }

    /// <summary>Receives the result of each drill.</summary>
    public required ResultFile Results { get; init; }

    /// <summary>Runs the drills and prints the results.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(List<Drill> wanted, CancellationToken cancellationToken)
    {
        // Only one session may run at a time, because another would treat this session's region as a leftover.
        using var only = TryLock(drills);
        if (only is null)
        {
            Console.Out.WriteLine($"Other drills are running in {drills}. Wait for them to finish, or stop them.");
            return 1;
        }
        var left = Leftovers.KillAll();
        if (left > 0) Console.Out.WriteLine($"killed {left} processes left over from an earlier run");
        // Only drills that need the same components share a region.
        var groups = wanted.GroupBy(drill =>
            (drill.WantsStoreNodes, drill.WantsWebhooks, drill.WantsTwoReplicas, drill.HasPackagedSettings)).ToList();
        foreach (var group in groups)
        {
            var waiting = new Queue<Drill>(group);
            try
            {
                while (waiting.Count > 0) await RunGroupAsync(waiting, Length / groups.Count, cancellationToken);
            }
            catch (Exception exception) when (IsEnvironmentFailure(exception))
            {
                // An engine reports an interrupted start as a timeout. With a result, --continue would skip the drills.
                cancellationToken.ThrowIfCancellationRequested();
                _results.Add(
                    ($"could not start a region for {waiting.Count} drills: {exception.Message}", CheckState.Broken));
                foreach (var drill in waiting) Results.Add(drill.Name, "no region", TimeSpan.Zero);
            }
        }
        Console.Out.WriteLine();
        foreach (var (text, _) in _results) Console.Out.WriteLine(text);
        var totals = Totals.From([.. _results.Select(result => result.State)]);
        Console.Out.WriteLine($"drills: {totals}");
        return totals.ExitCode;
    }

    /// <summary>Locks a directory. Returns null if another process has the lock.</summary>
    public static FileStream? TryLock(string folder)
    {
        Directory.CreateDirectory(folder);
        try
        {
            return new FileStream(Path.Combine(folder, "lock"), FileMode.Create, FileAccess.Write, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private RegionOptions CreateOptions(Drill drill) => new()
    {
        Root = root,
        Folder = Path.Combine(drills, "region"),
        StorageNodes = drill.WantsStoreNodes ? DrillRegion.StorageNodes : drill.HasPackagedSettings ? 1 : 0,
        SharedFiles = !drill.WantsStoreNodes && !drill.HasPackagedSettings,
        Management = drill.WantsTwoReplicas ? 2 : 1,
        HasPackagedSettings = drill.HasPackagedSettings,
        Webhooks = drill.WantsWebhooks,
        RoleEnvironment = Sabotage is null ? [] : new Dictionary<string, string>
        {
            ["MILLRACE_SABOTAGE"] = Sabotage,
            ["DOTNET_STARTUP_HOOKS"] = Path.Combine(
                root, "artifacts/bin/Millrace.DeliberateBugs/debug/Millrace.DeliberateBugs.dll"),
        },
    };

    // Stops at the first drill that does not pass. That drill may have damaged the region, so the remaining drills get
    // a new one.
    private async Task RunGroupAsync(Queue<Drill> waiting, TimeSpan length, CancellationToken cancellationToken)
    {
        var (options, wanted) = (CreateOptions(waiting.Peek()), waiting.ToList());
        var start = time.GetTimestamp();
        Console.Out.WriteLine($"starting a region in network namespaces; logs in {options.Folder}");
        await using var region = await DrillRegion.StartAsync(options, cancellationToken);
        Console.Out.WriteLine($"  ready after {time.GetElapsedTime(start).TotalSeconds:0} s");
        var (up, seed) = (time.GetTimestamp(), Seed);
        do
        {
            foreach (var drill in wanted)
            {
                var run = new DrillRun(region, drill, seed, length - time.GetElapsedTime(up), time)
                {
                    JobCount = JobCount,
                };
                var began = time.GetTimestamp();
                var (verdict, state) = await TryRunAsync(region, drill, seed, run, cancellationToken);
                Results.Add(drill.Name, verdict, time.GetElapsedTime(began));
                _results.Add(($"{drill.Name} (seed {seed}): {verdict}", state));
                waiting.TryDequeue(out _);
                if (state is not CheckState.Holds) return;
            }
            seed++;
        }
        while (time.GetElapsedTime(up) < length);
        Console.Out.WriteLine($"  {time.GetElapsedTime(start).TotalSeconds:0} s in total");
    }

    // An aborted drill has no verdict, but the remaining drills should still run.
    private async Task<(string Verdict, CheckState State)> TryRunAsync(
        DrillRegion region, Drill drill, int seed, DrillRun run, CancellationToken cancellationToken)
    {
        var folder = new RunDirectory(drills, table, drill.Name, seed, time.GetUtcNow());
        var passed = false;
        try
        {
            Console.Out.WriteLine($"drill {drill.Name}, seed {seed}: {drill.Promise}");
            await using var history = folder.OpenHistory();
            var verdict = await run.RunAsync(history, cancellationToken);
            folder.Write(verdict, counts: Sabotage is null);
            Report.Print(verdict, folder.Path);
            passed = verdict.Passed;
            return (verdict.StateText, verdict.State);
        }
        catch (Exception exception) when (IsEnvironmentFailure(exception))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Console.Out.WriteLine($"drill {drill.Name} aborted: {exception.Message}; {folder.Path}");
            var minutes = drill.UsesMinutes ? Length.TotalMinutes : 0;
            Console.Out.WriteLine($"  to reproduce: {DrillVerdict.FormatCommand(drill.Name, seed, minutes)}");
            return ("aborted", CheckState.Broken);
        }
        finally
        {
            var failures = run.History is { } recorded ? folder.WriteFailures(recorded) : [];
            if (!passed) Report.PrintFailures(failures);
            folder.CopyLogs(region.Options.Folder);
        }
    }

    public static bool IsEnvironmentFailure(Exception exception) =>
        exception is InvalidOperationException or TimeoutException or HttpRequestException or IOException
            or JsonException;
}
