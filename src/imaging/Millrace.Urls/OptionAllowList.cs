namespace Millrace.Urls;

/// <summary>The options that a mount allows in its URLs. Immutable.</summary>
/// <param name="entries">Each is <c>NAME</c> for any value, or <c>NAME=VALUE</c> for exactly that text.</param>
public sealed class OptionAllowList(IReadOnlyList<string> entries)
{
    private readonly HashSet<string> _entries = [.. entries];
    private readonly string _allowed = "only these options: " + string.Join(", ", entries);

    /// <summary>Returns whether an option is listed, with or without a value.</summary>
    internal bool Names(string name) => _entries.Any(entry => entry.Split('=')[0] == name);

    /// <summary>Returns an error unless the option is listed under its name or one of its aliases.</summary>
    internal ImageUrlError? Check(string name, string value, params IEnumerable<string> aliases) =>
        aliases.Prepend(name).Any(each => _entries.Contains(each) || _entries.Contains($"{each}={value}"))
            ? null
            : ImageUrlError.Create(name, value, _allowed);
}
