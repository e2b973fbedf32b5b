using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Spectre.Console;

namespace Millrace;

/// <summary>Prints the JSON values of API responses to stdout, as JSON or as text.</summary>
internal static class JsonOutput
{
    // The output is not embedded in HTML, and secrets and query strings must be copyable as they are printed.
    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    public static void WriteJson(JsonNode value) => Console.Out.WriteLine(value.ToJsonString(Indented));

    /// <summary>Prints a list as JSON or as a table, and reports on stderr if more items exist.</summary>
    public static void WriteList(JsonArray items, IReadOnlyList<string> columns, bool asJson, bool isTruncated)
    {
        if (asJson) WriteJson(items);
        else WriteTable(items, columns);
        if (isTruncated) Console.Error.WriteLine("millrace: The list is truncated. Increase --limit to see more.");
    }

    /// <summary>Prints the given fields of each item as a table. A nested field is written as <c>a.b</c>.</summary>
    public static void WriteTable(IEnumerable<JsonNode?> items, params IReadOnlyList<string> columns)
    {
        var table = new Table().AddColumns([.. columns.Select(name => name.Split('.')[^1])]);
        foreach (var item in items)
            table.AddRow([.. columns.Select(name => Markup.Escape(Format(name.Split('.').Aggregate(item, Select))))]);
        ConsoleTable.Write(table);
    }

    /// <summary>
    /// Prints an object with one field per line, so that scripts can parse the output with tools such as <c>cut</c>.
    /// </summary>
    public static void WriteFields(JsonNode value)
    {
        if (value is JsonObject fields) WriteFields(fields, [.. fields.Select(field => field.Key)]);
        else Console.Out.WriteLine(value.ToJsonString(Compact));
    }

    /// <summary>Prints the given fields of an object, one per line.</summary>
    public static void WriteFields(JsonNode value, IReadOnlyList<string> names)
    {
        var width = names.Select(name => name.Length).DefaultIfEmpty(0).Max();
        foreach (var name in names) Console.Out.WriteLine($"{name.PadRight(width)}  {Format(value[name])}");
    }

    private static JsonNode? Select(JsonNode? parent, string name) => parent?[name];

    private static string Format(JsonNode? value) => value switch
    {
        null => "-",
        JsonArray list when list.All(each => each is JsonValue) => string.Join(",", list.Select(Format)),
        JsonValue => value.ToString(),
        _ => value.ToJsonString(Compact),
    };
}
