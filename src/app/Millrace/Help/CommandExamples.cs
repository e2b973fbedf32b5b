using System.CommandLine;

namespace Millrace.Help;

/// <summary>
/// The examples in the help texts and in docs/reference/cli.md. Examples.txt has one command line per line. The lines
/// before its first empty line are also the examples of <c>millrace --help</c>.
/// </summary>
internal static class CommandExamples
{
    private const string Program = "millrace";

    private static readonly string[] Lines = ReadLines();

    /// <summary>All examples.</summary>
    public static IEnumerable<string> All => Lines.Where(line => line.Length > 0);

    /// <summary>Returns a command's examples. For a command group, returns the first example of each command.</summary>
    public static IReadOnlyList<string> Find(Command command)
    {
        if (command is RootCommand) return [.. Lines.TakeWhile(line => line.Length > 0)];
        if (command.Action is null) return [.. command.Subcommands.SelectMany(each => Find(each).Take(1))];
        return [.. All.Where(line => Invokes(line, command) && !command.Subcommands.Any(each => Invokes(line, each)))];
    }

    /// <summary>Writes the last section of a command's help text.</summary>
    public static void Write(Command command, TextWriter output)
    {
        output.WriteLine("Examples:");
        foreach (var example in Find(command)) output.WriteLine("  " + example);
    }

    /// <summary>Returns the words that invoke a command, such as <c>millrace keys list</c>.</summary>
    public static string GetFullName(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? $"{GetFullName(parent)} {command.Name}" : Program;

    private static bool Invokes(string line, Command command) =>
        (line + " ").StartsWith(GetFullName(command) + " ", StringComparison.Ordinal);

    private static string[] ReadLines()
    {
        using var reader = new StreamReader(typeof(CommandExamples).Assembly.GetManifestResourceStream("examples")!);
        return reader.ReadToEnd().Split('\n');
    }
}
