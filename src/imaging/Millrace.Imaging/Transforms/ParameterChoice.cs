using System.Diagnostics.CodeAnalysis;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// A parameter value chosen from a fixed list of case-insensitive names. If a value has several names, the first is
/// canonical.
/// </summary>
internal sealed class ParameterChoice<T>(params (string Name, T Value)[] choices)
{
    private readonly string[] _names = [.. choices.Select(c => c.Name)];

    public ParameterValue<T> Value => new($"{string.Join(", ", _names[..^1])} or {_names[^1]}", TryRead, _names);

    /// <summary>Returns the canonical name of a value. The value must be in the list.</summary>
    public string Name(T value) =>
        Array.Find(choices, c => EqualityComparer<T>.Default.Equals(c.Value, value)).Name;

    private bool TryRead(string text, [MaybeNullWhen(false)] out T value)
    {
        var index = Array.FindIndex(_names, name => name.Equals(text, StringComparison.OrdinalIgnoreCase));
        value = index < 0 ? default : choices[index].Value;
        return index >= 0;
    }
}
