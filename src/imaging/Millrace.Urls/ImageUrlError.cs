namespace Millrace.Urls;

/// <summary>Describes the invalid part of an image URL.</summary>
/// <param name="Option">
/// The option name as written, or <c>path</c>, <c>source</c> or <c>enc</c>. Truncated to 100 characters.
/// </param>
/// <param name="Value">The rejected value, truncated to 100 characters.</param>
/// <param name="Allowed">A human-readable description of the allowed values.</param>
public sealed record ImageUrlError(string Option, string Value, string Allowed)
{
    /// <summary>The value of <see cref="Allowed"/> if a preset does not exist.</summary>
    public const string ExistingPreset = "the name of an existing preset";

    private const int DisplayLengthMax = 100;

    /// <summary>Creates an error, truncating the option name and value.</summary>
    internal static ImageUrlError Create(ReadOnlySpan<char> option, ReadOnlySpan<char> value, string allowed) =>
        new(Truncate(option), Truncate(value), allowed);

    /// <summary>Returns a message with the option, the rejected value and the allowed values.</summary>
    public override string ToString() => $"{Option}: '{Value}' is not allowed; use {Allowed}.";

    private static string Truncate(ReadOnlySpan<char> text) =>
        text[..Math.Min(text.Length, DisplayLengthMax)].ToString();
}
