using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Imaging.Text;

namespace Millrace.Help;

/// <summary>Reports the mistakes in a command line, without the full help text.</summary>
internal static class UsageErrors
{
    /// <summary>
    /// Returns the error messages. The list is also empty for a command group without arguments, such as
    /// <c>millrace keys</c>, because the parser then lists the group's commands.
    /// </summary>
    public static IReadOnlyList<string> Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        if (parsed.Action is not ParseErrorAction && parsed.Action != command.Action) return [];
        if (command.Action is null && parsed.UnmatchedTokens.FirstOrDefault(IsWord) is { } word)
            return [$"Unknown command '{word}'.{Suggest(word, command.Subcommands.Select(each => each.Name))}"];

        // An unknown option shifts the arguments that follow it, so the parser's other errors would be misleading.
        if (FindUnknownOption(parsed) is { } option)
            return [$"Unknown option '{option}'.{Suggest(option, GetOptionNames(command))}"];
        return command.Action is null ? [] : [.. parsed.Errors.Select(Describe).Distinct()];
    }

    /// <summary>Prints the errors, an example and a pointer to the help text to stderr.</summary>
    /// <returns><see cref="ExitCode.Unusable"/>.</returns>
    public static int Print(ParseResult parsed, IReadOnlyList<string> errors)
    {
        var command = parsed.CommandResult.Command;
        RoleHost.Fail([.. errors]);
        if (command.Action is not null && CommandExamples.Find(command) is [var example, ..])
            Console.Error.WriteLine($"Example: {example}");
        Console.Error.WriteLine($"Run '{CommandExamples.GetFullName(command)} --help' for more information.");
        return ExitCode.Unusable;
    }

    private static string Describe(ParseError error) =>
        error.SymbolResult is ArgumentResult { Parent: CommandResult, Tokens.Count: 0 } missing
            ? $"The argument <{missing.Argument.Name}> is missing. {missing.Argument.Description}"
            : error.Message;

    // The parser accepts an unknown option as an argument, where it would become a file name. After "--", that is
    // what the user intends.
    private static string? FindUnknownOption(ParseResult parsed)
    {
        var literal = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Select(token => token.Value);
        return parsed.CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(result => result.Tokens, (_, token) => token.Value)
            .Concat(parsed.UnmatchedTokens)
            .Except(literal, StringComparer.Ordinal)
            .FirstOrDefault(text => text.StartsWith("--", StringComparison.Ordinal))?.Split('=')[0];
    }

    private static bool IsWord(string token) => !token.StartsWith('-');

    private static IEnumerable<string> GetOptionNames(Command command) => command.Options.Select(option => option.Name)
        .Concat(command.Parents.OfType<Command>().SelectMany(
            parent => parent.Options.Where(option => option.Recursive), (_, option) => option.Name));

    private static string Suggest(string wrong, IEnumerable<string> known) =>
        NearestName.Find(wrong, known) is { } name ? $" Did you mean '{name}'?" : "";
}
