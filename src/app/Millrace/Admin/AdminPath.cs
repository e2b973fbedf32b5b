using System.CommandLine;
using System.Globalization;
using Millrace.Hosting;

namespace Millrace.Admin;

/// <summary>
/// Works with path templates of the management API. A template is an interpolated string whose holes are a command's
/// arguments and options, such as <c>$"tenants/{Tenant}/keys/{Key}:rotate?overlapSeconds={Overlap}"</c>.
/// </summary>
internal static class AdminPath
{
    // Escaped values never contain a space.
    private const string Omitted = " ";

    /// <summary>Returns the arguments and options in a template.</summary>
    public static IEnumerable<Symbol> GetInputs(FormattableString template) => template.GetArguments().OfType<Symbol>();

    /// <summary>Inserts the escaped values, and removes the query parameters of omitted options.</summary>
    /// <exception cref="UsageException">An argument cannot be a path segment.</exception>
    public static string Format(FormattableString template, ParseResult parsed)
    {
        var parts = Fill(template, input => Escape(input, GetValue(parsed, input))).Split('?', 2);
        string[] query = parts is [_, var text] ? [.. text.Split('&').Where(pair => pair[^1..] != Omitted)] : [];
        return query.Length == 0 ? parts[0] : $"{parts[0]}?{string.Join('&', query)}";
    }

    /// <summary>Replaces each argument and option in an interpolated string.</summary>
    public static string Fill(FormattableString template, Func<Symbol, object?> replace) => string.Format(
        CultureInfo.InvariantCulture, template.Format,
        [.. template.GetArguments().Select(hole => hole is Symbol input ? replace(input) : hole)]);

    /// <summary>Returns the value of an argument or option, or null if it is omitted and has no default.</summary>
    public static object? GetValue(ParseResult parsed, Symbol input) => input is Option option
        ? parsed.GetResult(option)?.GetValueOrDefault<object?>()
        : parsed.GetResult((Argument)input)?.GetValueOrDefault<object?>();

    // These three segments would address the parent resource, so that deleting a key could delete its tenant.
    private static string Escape(Symbol input, object? value) => value switch
    {
        null => Omitted,
        "" or "." or ".." when input is Argument =>
            throw new UsageException($"<{input.Name}>: '{value}' is not a valid name or ID."),
        _ => Uri.EscapeDataString(string.Create(CultureInfo.InvariantCulture, $"{value}")),
    };
}
