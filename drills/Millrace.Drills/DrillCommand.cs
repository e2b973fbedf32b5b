using System.CommandLine;
using Millrace.Drills.Drills;
using Millrace.Drills.Reporting;

namespace Millrace.Drills;

/// <summary>Starts a region, runs drills in it and reports the results.</summary>
internal static class DrillCommand
{
    private static readonly Argument<string[]> Names = new("drill")
    {
        Description = "Drills to run. Default: " + string.Join(", ", AllDrills.Short),
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "Random seed that selects the faults and their targets. Default: 1.",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<double> Minutes = new("--minutes")
    {
        Description = "Repeat the drills with increasing seeds for this many minutes. The drills 'mix', 'soak', "
            + "'management-down' and 'billing-faults' run once for the whole duration. Default: 20 for 'soak', "
            + "otherwise 0.",
    };

    private static readonly Option<int> Jobs = new("--jobs")
    {
        Description = "Number of durable jobs in the drill 'job-faults'. Default: 5000.",
        DefaultValueFactory = _ => 5000,
    };

    private static readonly Option<bool> Reports = new("--report")
    {
        Description = "Print the latest result of each drill on this machine. Runs no drills.",
    };

    private static readonly Option<bool> Lists = new("--list") { Description = "List each drill's guarantee." };

    private static readonly Option<bool> Short = new("--short")
    {
        Description = "With --list, show only the drills that run by default.",
    };

    private static readonly Option<string?> Sabotage = new("--sabotage")
    {
        Description = "Inject a bug into edges and workers to test that a drill detects it. ack-early acknowledges "
            + "tickets before they are stored (detected by quorum-loss), outcome-twice overwrites outcomes "
            + "(worker-pause), and unsequenced ships usage with new sequence numbers each time (shipper-kill).",
    };

    private static readonly Option<string?> Results = new("--results")
    {
        Description = "Append a line to this file after each drill, with drill:NAME, the verdict and the seconds.",
    };

    private static readonly Option<string> Root = new("--root")
    {
        Description = "Root directory of the repository.",
        DefaultValueFactory = _ => Directory.GetCurrentDirectory(),
    };

    public static RootCommand Create()
    {
        Sabotage.AcceptOnlyFromAmong("ack-early", "outcome-twice", "unsequenced");
        Names.AcceptOnlyFromAmong([.. AllDrills.List.Select(drill => drill.Name)]);
        var root = new RootCommand(
            "Inject faults into a region of real processes and verify its guarantees. Exits with 1 if a drill failed, "
            + "or with 3 if none failed but a result is unknown.")
        {
            Names, Seed, Minutes, Jobs, Reports, Lists, Short, Sabotage, Results, Root,
        };
        root.SetAction(RunAsync);
        return root;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var root = Path.GetFullPath(parsed.GetRequiredValue(Root));
        if (parsed.GetValue(Lists))
        {
            var all = AllDrills.List.Where(drill => !parsed.GetValue(Short) || AllDrills.Short.Contains(drill.Name));
            foreach (var drill in all) Console.Out.WriteLine($"{drill.Name,-16} {drill.Promise}");
            return 0;
        }
        var drills = Path.Combine(root, "artifacts/drills");
        var table = new RunTable(Path.Combine(drills, "runs.jsonl"));
        if (parsed.GetValue(Reports))
        {
            Console.Out.Write(Report.Markdown(AllDrills.List, table.Runs));
            return 0;
        }
        var names = parsed.GetValue(Names) is { Length: > 0 } given ? given : AllDrills.Short;
        var wanted = names.Select(name => AllDrills.Find(name)!).ToList();
        var session = new DrillSession(root, drills, table, TimeProvider.System)
        {
            Seed = parsed.GetValue(Seed),
            Length = TimeSpan.FromMinutes(parsed.GetValue(Minutes)),
            JobCount = parsed.GetValue(Jobs),
            Sabotage = parsed.GetValue(Sabotage),
            Results = new ResultFile(parsed.GetValue(Results)),
        };
        return await session.RunAsync(wanted, cancellationToken);
    }
}
