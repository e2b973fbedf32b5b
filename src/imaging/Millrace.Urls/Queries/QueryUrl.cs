namespace Millrace.Urls.Queries;

/// <summary>A parameter of a query, decoded like a form field.</summary>
/// <param name="Text">The parameter as it was sent.</param>
internal readonly record struct QueryParameter(string Name, string Value, string Text);

/// <summary>A request target, split into its percent-encoded path and its parameters.</summary>
internal sealed record QueryUrl(string Path, IReadOnlyList<QueryParameter> Parameters)
{
    public static QueryUrl Split(string target) => target.Split('?', 2) is [var path, var query]
        ? new(path, [.. query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(ParseParameter)])
        : new(target, []);

    /// <summary>Returns the last value of a parameter, or null. The name is not case-sensitive.</summary>
    public string? Find(string name) => Parameters.LastOrDefault(each => HasName(each, name)).Value;

    public QueryUrl Without(string name) => this with { Parameters = [.. Parameters.Where(p => !HasName(p, name))] };

    public QueryUrl Append(string text) => this with { Parameters = [.. Parameters, ParseParameter(text)] };

    public override string ToString() =>
        Parameters.Count == 0 ? Path : $"{Path}?{string.Join('&', Parameters.Select(each => each.Text))}";

    private static bool HasName(QueryParameter parameter, string name) =>
        parameter.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static QueryParameter ParseParameter(string text) => text.Split('=', 2) is [var name, var value]
        ? new(Decode(name), Decode(value), text)
        : new(Decode(text), "", text);

    private static string Decode(string text) => Uri.UnescapeDataString(text.Replace('+', ' '));
}
