using Spectre.Console;

namespace Millrace;

/// <summary>Tables on stdout: as wide as the terminal, and in unbroken lines where a program reads them.</summary>
internal static class ConsoleTable
{
    private const int Unbroken = 10_000;

    /// <summary>Writes one.</summary>
    public static void Write(Table table)
    {
        if (Console.IsOutputRedirected) AnsiConsole.Profile.Width = Unbroken;
        AnsiConsole.Write(table);
    }
}
