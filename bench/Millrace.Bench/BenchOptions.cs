using System.CommandLine;

namespace Millrace.Bench;

/// <summary>Options shared by all subcommands.</summary>
internal static class BenchOptions
{
    public static readonly Option<bool> Short = new("--short")
    {
        Description = "Run fewer rounds. Suitable for a quick check, not for published results.",
        Recursive = true,
    };

    public static readonly Option<string> Root = new("--root")
    {
        Description = "Root directory of the repository.",
        DefaultValueFactory = _ => Directory.GetCurrentDirectory(),
        Recursive = true,
    };

    public static readonly Option<FileInfo?> Baseline = new("--baseline")
    {
        Description = "Path of another build of millrace to compare with.",
    };

    public static bool IsShort(ParseResult parsed) => parsed.GetValue(Short);

    public static string GetRoot(ParseResult parsed) => parsed.GetRequiredValue(Root);

    /// <summary>Creates an integer option that has separate defaults for full and short runs.</summary>
    public static Option<int?> CreateCountOption(string name, string description, int whole, int brief) => new(name)
    {
        Description = $"{description}. Default: {whole} ({brief} with --short).",
    };

    public static int Get(ParseResult parsed, Option<int?> option, int whole, int brief) =>
        parsed.GetValue(option) ?? (IsShort(parsed) ? brief : whole);

    /// <summary>Prints the report's title, the command line and the processor count.</summary>
    public static void PrintTitle(string title, string command)
    {
        Console.Out.WriteLine();
        Console.Out.WriteLine($"## {title}");
        Console.Out.WriteLine();
        Console.Out.WriteLine($"`./dev bench {command}` on {Environment.ProcessorCount} processors");
        Console.Out.WriteLine();
    }
}
