using System.CommandLine;
using System.CommandLine.Parsing;
using Millrace.Help;

namespace Millrace.Reference.Tests.CommandLine;

/// <summary>Checks the examples in the help texts, which are in src/app/Millrace/Help/Examples.txt.</summary>
public sealed class CommandExampleTests
{
    [Fact]
    public void EveryCommand_HasAnExample() => Assert.Empty(
        Flatten(MillraceCommand.Create()).Where(command => CommandExamples.Find(command).Count == 0)
            .Select(CommandExamples.GetFullName));

    [Fact]
    public void EveryExample_ParsesAndAppearsInTheHelpOfItsCommand() => Assert.All(CommandExamples.All, example =>
    {
        var parsed = MillraceCommand.Parse([.. CommandLineParser.SplitCommandLine(example).Skip(1)]);

        Assert.Empty(parsed.Errors);
        Assert.Empty(UsageErrors.Find(parsed));
        Assert.Contains(example, CommandExamples.Find(parsed.CommandResult.Command));
    });

    private static IEnumerable<Command> Flatten(Command command) =>
        command.Subcommands.SelectMany(Flatten).Prepend(command);
}
