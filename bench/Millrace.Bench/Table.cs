using System.Globalization;

namespace Millrace.Bench;

/// <summary>Collects rows and prints them as a Markdown table.</summary>
internal sealed class Table(params string[] headers)
{
    /// <summary>The cell of a figure that does not apply.</summary>
    public const string Absent = "-";

    private readonly List<string[]> _rows = [];

    public void Add(params object[] cells) => _rows.Add([.. cells.Select(Text)]);

    /// <summary>Prints a row immediately, for a table whose rows take a long time to measure.</summary>
    public static void PrintRow(object[] cells) => Line([.. cells.Select(Text)]);

    public void PrintHeader()
    {
        Line(headers);
        Line([.. headers.Select(_ => "---")]);
    }

    public void Print()
    {
        PrintHeader();
        _rows.ForEach(Line);
        Console.Out.WriteLine();
    }

    /// <summary>
    /// Formats a cell with about three significant digits, which is the precision of a shared machine.
    /// </summary>
    private static string Text(object cell) => cell switch
    {
        double number when Math.Abs(number) >= 100 => number.ToString("0", CultureInfo.InvariantCulture),
        double number when Math.Abs(number) >= 10 => number.ToString("0.0", CultureInfo.InvariantCulture),
        double number => number.ToString("0.00", CultureInfo.InvariantCulture),
        ValueTuple<double, double>(var first, var second) => $"{Text(first)}, {Text(second)}",
        IFormattable other => other.ToString(null, CultureInfo.InvariantCulture),
        _ => cell.ToString() ?? "",
    };

    private static void Line(string[] cells) => Console.Out.WriteLine($"| {string.Join(" | ", cells)} |");
}
