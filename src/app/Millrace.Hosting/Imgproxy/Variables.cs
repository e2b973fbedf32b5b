using System.Collections;
using System.Collections.Immutable;
using System.Globalization;

namespace Millrace.Hosting.Imgproxy;

/// <summary>The values of imgproxy's environment variables, by name without the prefix. Immutable.</summary>
internal sealed class Variables
{
    public const string Prefix = "IMGPROXY_";

    private readonly ImmutableDictionary<string, string> _values;

    private Variables(ImmutableDictionary<string, string> values) => _values = values;

    /// <summary>The names of the variables that are set, in ordinal order.</summary>
    public IEnumerable<string> Names => _values.Keys.Order(StringComparer.Ordinal);

    /// <summary>The configured number of concurrent conversions, or null if there is no valid value.</summary>
    public int? Workers =>
        int.TryParse(Find("WORKERS") ?? Find("CONCURRENCY"), CultureInfo.InvariantCulture, out var count)
            ? count
            : null;

    /// <summary>Reads the environment. Empty variables are treated as unset.</summary>
    public static Variables Read() => new(Environment.GetEnvironmentVariables()
        .Cast<DictionaryEntry>()
        .Select(variable => (Name: (string)variable.Key, Value: variable.Value as string ?? ""))
        .Where(variable => variable.Name.StartsWith(Prefix, StringComparison.Ordinal) && variable.Value.Length > 0)
        .ToImmutableDictionary(
            variable => variable.Name[Prefix.Length..], variable => variable.Value, StringComparer.Ordinal));

    /// <summary>Returns the value of a variable, or null if the variable is not set.</summary>
    public string? Find(string name) => _values.GetValueOrDefault(name);

    /// <summary>Returns a copy in which a variable has the given value.</summary>
    public Variables With(string name, string value) => new(_values.SetItem(name, value));
}
