namespace Millrace.StoredOriginals;

/// <summary>Formats a <c>millrace originals</c> command for the user to paste into a shell.</summary>
internal static class PrintedCommand
{
    /// <summary>Returns the command with the options of the connection. Options without a value are omitted.</summary>
    public static string Format(
        OriginalsConnection call, string verb, params IEnumerable<(string Name, string? Value)> options)
    {
        var words = options.Concat(call.GetConnectionOptions()).Where(each => each.Value is not null)
            .Select(each => FormatOption(each.Name, each.Value!));
        return $"millrace originals {verb} {string.Join(' ', words)}";
    }

    public static string Quote(string value) =>
        value.Length > 0 && value.All(each => char.IsAsciiLetterOrDigit(each) || each is '/' or '.' or ':' or '-')
            ? value
            : $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    // As a separate word, a value that starts with - or @ would be read as an option or a response file.
    private static string FormatOption(string name, string value) =>
        name + (value is ['-' or '@', ..] ? '=' : ' ') + Quote(value);
}
