using System.CommandLine;

namespace Millrace.Help;

/// <summary>The commands under one heading of <c>millrace --help</c>.</summary>
internal sealed record CommandGroup(string Title, params IReadOnlyList<Command> Commands)
{
    /// <summary>Writes the help text of the root command, except for its examples.</summary>
    public static void WriteHelp(Command root, IReadOnlyList<CommandGroup> groups, TextWriter output)
    {
        output.WriteLine($"""
            Description:
              {root.Description}

            Usage:
              millrace COMMAND [options]
              millrace COMMAND --help
              millrace --version

            """);
        var width = groups.SelectMany(group => group.Commands).Max(command => command.Name.Length);
        foreach (var group in groups)
        {
            output.WriteLine(group.Title + ":");
            foreach (var command in group.Commands)
                output.WriteLine($"  {command.Name.PadRight(width)}  {command.Description}");
            output.WriteLine();
        }
    }
}
