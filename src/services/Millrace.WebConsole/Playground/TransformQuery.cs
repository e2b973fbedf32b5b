using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>The query string that the playground edits. The text may be invalid while the user is typing.</summary>
public sealed record TransformQuery(string Text)
{
    public TransformParseResult Parse() => TransformParser.Parse(Text);

    /// <summary>Returns the decoded value of a parameter, or an empty string if the parameter is not set.</summary>
    public string Get(string name) => Split().Find(pair => IsNamed(pair, name)) is { } found
        ? Uri.UnescapeDataString(found[(name.Length + 1)..].Replace('+', ' '))
        : "";

    /// <summary>Sets a parameter. An empty value removes the parameter.</summary>
    public TransformQuery With(string name, string? value)
    {
        var pairs = Split();
        var position = pairs.FindIndex(pair => IsNamed(pair, name));
        pairs.RemoveAll(pair => IsNamed(pair, name));
        if (!string.IsNullOrEmpty(value))
            pairs.Insert(position < 0 ? pairs.Count : position, $"{name}={Escape(value)}");
        return new(string.Join('&', pairs));
    }

    /// <summary>Sets the output format, and removes the parameters that the format does not support.</summary>
    public TransformQuery WithFormat(string format)
    {
        var query = With("format", format);
        if (Parse().Refusal is not null) return query;
        while (query.Parse().Refusal is { Parameter: var name } && query.Get(name).Length > 0)
            query = query.With(name, null);
        return query;
    }

    /// <summary>Returns a query with only the given parameters.</summary>
    public TransformQuery Keep(IEnumerable<string> names) =>
        new(string.Join('&', Split().Where(pair => names.Any(name => IsNamed(pair, name)))));

    /// <summary>Returns the text with every character escaped that is not allowed in a URL's query.</summary>
    public string ToEscapedText() => string.Join('&', Split().Select(pair => pair.Split('=')[0]).Select(
        name => $"{Escape(name)}={Escape(Get(name))}"));

    private static bool IsNamed(string pair, string name) => pair.StartsWith(name + "=", StringComparison.Ordinal);

    private static string Escape(string value) => Uri.EscapeDataString(value)
        .Replace("%2C", ",", StringComparison.Ordinal).Replace("%3A", ":", StringComparison.Ordinal);

    private List<string> Split() => [.. Text.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)];
}
