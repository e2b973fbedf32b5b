using Spectre.Console;

namespace Millrace;

/// <summary>
/// Writes tables to stdout. Tables fit the terminal width; lines are not wrapped if stdout is redirected.
/// </summary>
internal static class ConsoleTable
{
    private const int RedirectedWidth = 10_000;

    public static void Write(Table table)
    {
        if (Console.IsOutputRedirected) AnsiConsole.Profile.Width = RedirectedWidth;
        AnsiConsole.Write(table);
    }
}
