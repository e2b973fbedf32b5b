using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Plan;

/// <summary><c>millrace plan</c>: how many servers a region needs, and what is full first when it grows.</summary>
internal static class PlanCommand
{
    private static readonly Option<FileInfo?> Measure = new("--measure")
    {
        Description = "Measures --kernel-ms and --result-kb on this machine: with this photograph, made 300 wide, or "
            + "with one that is drawn for it.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Json = new("--json") { Description = "JSON in place of a table." };

    public static Command Create()
    {
        var command = new Command("plan", "Says how many servers so many requests need, and what is full first.");
        foreach (var option in PlanOption.All) command.Add(option.Option);
        command.Add(Measure);
        command.Add(Json);
        command.SetAction((parsed, cancellationToken) => RoleHost.GuardAsync(
            () => RunAsync(parsed, cancellationToken)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var figures = Given(parsed, new PlanFigures());
        if (figures.Rps == 0) return RoleHost.Refuse("--rps: say how many requests a second there are at the peak.");
        // What is given goes before what is measured.
        if (parsed.GetResult(Measure) is not null)
        {
            var measured = await Measurement.RunAsync(figures, parsed.GetValue(Measure), cancellationToken);
            figures = Given(parsed, measured);
        }
        var plan = CapacityPlan.Of(figures);
        Console.Out.WriteLine(parsed.GetValue(Json) ? PlanReport.Json(figures, plan) : PlanReport.Text(figures, plan));
        return ExitCode.Done;
    }

    private static PlanFigures Given(ParseResult parsed, PlanFigures figures) =>
        PlanOption.All.Aggregate(figures, (read, option) => option.Read(parsed, read));
}
