using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Plan;

/// <summary>
/// The <c>millrace capacity</c> command, which estimates a region's server counts and its first bottleneck.
/// </summary>
internal static class PlanCommand
{
    private const string Name = "capacity";

    private static readonly Option<FileInfo?> Measure = new("--measure")
    {
        Description = "Measure --kernel-ms and --result-kb on this machine by running the --conversion. "
            + "Uses the given image file, or a generated image if no file is given.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Conversion = new("--conversion")
    {
        Description = "Kind of conversion, as the output format and width. Sets the defaults of --kernel-ms and "
            + $"--result-kb. One of {ConversionKind.Names}.",
        DefaultValueFactory = _ => ConversionKind.All[0].Name,
    };

    private static readonly Option<bool> Json = new("--json") { Description = "Print JSON instead of a table." };

    public static Command Create()
    {
        var command = new Command(Name, "Estimates the servers needed for a request rate, and the first bottleneck.");
        foreach (var option in PlanOption.All) command.Add(option.Option);
        command.Add(Conversion);
        command.Add(Measure);
        command.Add(Json);
        command.SetAction((parsed, cancellationToken) => RoleHost.GuardAsync(
            () => RunAsync(parsed, cancellationToken)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var kind = ConversionKind.Parse(parsed.GetRequiredValue(Conversion));
        var figures = ApplyOptions(parsed, new PlanFigures { KernelMs = kind.KernelMs, ResultKb = kind.ResultKb });
        if (figures.Rps == 0) return RoleHost.Fail("--rps is required. Specify the peak requests per second.");
        // Values from the command line override measured values.
        if (parsed.GetResult(Measure) is not null)
        {
            var measured = await Measurement.RunAsync(figures, kind, parsed.GetValue(Measure), cancellationToken);
            figures = ApplyOptions(parsed, measured);
        }
        var plan = CapacityPlan.Compute(figures);
        Console.Out.WriteLine(
            parsed.GetValue(Json) ? PlanReport.ToJson(figures, plan) : PlanReport.ToText(figures, plan));
        return ExitCode.Done;
    }

    private static PlanFigures ApplyOptions(ParseResult parsed, PlanFigures figures) =>
        PlanOption.All.Aggregate(figures, (read, option) => option.Apply(parsed, read));
}
