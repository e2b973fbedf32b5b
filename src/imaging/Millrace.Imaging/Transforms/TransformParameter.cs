namespace Millrace.Imaging.Transforms;

/// <summary>Defines a transform parameter for the parser and the user documentation.</summary>
/// <param name="Name">The lowercase, hyphenated name, which is also the name of the command-line option.</param>
/// <param name="Allowed">The allowed values. Error messages insert this text after the word "use".</param>
/// <param name="Choices">All valid values if they can be enumerated; otherwise empty.</param>
/// <param name="Description">The description for the user reference.</param>
/// <param name="Default">A description of the default value.</param>
/// <param name="Example">An example of a valid value.</param>
public sealed record TransformParameter(
    string Name, string Allowed, IReadOnlyList<string> Choices, string Description, string Default, string Example)
{
    /// <summary>The valid range, or null if the value is not always a number.</summary>
    public NumberRange? Range { get; init; }

    /// <summary>Parses a value and returns the updated draft, or null if the value is invalid.</summary>
    internal Func<TransformDraft, string, TransformDraft?> Read { get; init; } = (_, _) => null;

    /// <summary>
    /// Formats the canonical value. Returns null if the value is the default or is expressed by another parameter.
    /// </summary>
    internal Func<Transform, string?> Write { get; init; } = _ => null;
}
