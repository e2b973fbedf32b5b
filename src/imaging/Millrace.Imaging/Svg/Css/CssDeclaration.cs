namespace Millrace.Imaging.Svg.Css;

/// <summary>A CSS property and its value.</summary>
/// <param name="Name">The property in lowercase, or a case-sensitive variable name such as <c>--accent</c>.</param>
internal readonly record struct CssDeclaration(string Name, string Value, bool IsImportant = false)
{
    private const string WebKit = "-webkit-";

    public bool IsVariable => Name.StartsWith("--", StringComparison.Ordinal);

    /// <summary>Returns the declarations among the items of a block or a style attribute.</summary>
    public static IEnumerable<CssDeclaration> From(IEnumerable<CssItem> items) =>
        from item in items
        where item.Block is null && item.Text[0] != '@' && item.Text.Contains(':')
        select Parse(item.Text);

    public override string ToString() => $"{Name}:{Value}{(IsImportant ? " !important" : "")}";

    private static CssDeclaration Parse(string text)
    {
        var parts = text.Split(':', 2, StringSplitOptions.TrimEntries);
        var (name, value) = (parts[0], parts[1]);
        var mark = value.LastIndexOf('!');
        var isImportant = mark >= 0
            && value.AsSpan(mark + 1).Trim().Equals("important", StringComparison.OrdinalIgnoreCase);
        return new(Normalize(name), isImportant ? value[..mark].TrimEnd() : value, isImportant);
    }

    // Browsers accept the prefix of WebKit as another name of the same property.
    private static string Normalize(string name)
    {
        if (name.StartsWith("--", StringComparison.Ordinal)) return name;
        var lowercase = name.ToLowerInvariant();
        return lowercase.StartsWith(WebKit, StringComparison.Ordinal) ? lowercase[WebKit.Length..] : lowercase;
    }
}
