using System.Text.Json.Nodes;
using Spectre.Console;

namespace Millrace.Admin;

/// <summary>Prints JSON values as human-readable text.</summary>
internal static class AdminTable
{
    /// <summary>Prints the given fields of each list item as a table.</summary>
    public static void Write(JsonArray list, IReadOnlyList<string> columns)
    {
        var table = new Table().AddColumns([.. columns]);
        foreach (var item in list) table.AddRow([.. columns.Select(name => Markup.Escape(FormatValue(item![name])))]);
        ConsoleTable.Write(table);
    }

    /// <summary>
    /// Prints an object with one field per line, so that scripts can parse the output with tools such as <c>cut</c>.
    /// </summary>
    public static void Write(JsonNode thing)
    {
        if (thing is not JsonObject fields)
        {
            Console.Out.WriteLine(thing.ToJsonString());
            return;
        }
        var width = fields.Select(field => field.Key.Length).DefaultIfEmpty(0).Max();
        foreach (var (name, value) in fields)
            Console.Out.WriteLine($"{name.PadRight(width)}  {FormatValue(value)}");
    }

    private static string FormatValue(JsonNode? value) => value switch
    {
        null => "-",
        JsonArray list when list.All(each => each is JsonValue) => string.Join(",", list.Select(FormatValue)),
        JsonValue => value.ToString(),
        _ => value.ToJsonString(),
    };
}
