using System.Diagnostics.CodeAnalysis;

namespace Millrace.Imaging.Transforms;

/// <summary>Parses a parameter value. Returns false if the text is invalid.</summary>
internal delegate bool ReadValue<T>(string text, [MaybeNullWhen(false)] out T value);

/// <summary>A type of parameter value, with its parser and a description of the allowed values.</summary>
/// <param name="Allowed">
/// The allowed values, for example <c>an integer from 1 to 100</c>. Error messages insert this text after the word
/// "use".
/// </param>
/// <param name="Choices">All valid values if they can be enumerated; otherwise empty.</param>
internal sealed record ParameterValue<T>(string Allowed, ReadValue<T> Read, IReadOnlyList<string> Choices)
{
    public ParameterValue(string allowed, ReadValue<T> read) : this(allowed, read, [])
    {
    }

    /// <summary>The valid range, or null if the value is not always a number.</summary>
    public NumberRange? Range { get; init; }
}

/// <summary>The inclusive range of a numeric parameter.</summary>
/// <param name="IsWhole">Whether only integers are allowed.</param>
public sealed record NumberRange(decimal Min, decimal Max, bool IsWhole);
