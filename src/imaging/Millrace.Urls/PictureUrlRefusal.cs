namespace Millrace.Urls;

/// <summary>Why a URL asks for no picture: one part of it, what that held, and what is allowed.</summary>
/// <param name="Option">Name of the option as written, or <c>path</c>, <c>source</c>, <c>enc</c>; cut to 100
/// characters.</param>
/// <param name="Value">What stood there; cut to 100 characters.</param>
/// <param name="Allowed">What may stand there, for a person to read.</param>
public sealed record PictureUrlRefusal(string Option, string Value, string Allowed)
{
    private const int ShownMax = 100;

    /// <summary>A refusal with name and value cut to what is shown.</summary>
    internal static PictureUrlRefusal Of(ReadOnlySpan<char> option, ReadOnlySpan<char> value, string allowed) =>
        new(Shown(option), Shown(value), allowed);

    /// <summary>One sentence that names option, value and what is allowed.</summary>
    public override string ToString() => $"{Option}: '{Value}' is not allowed; use {Allowed}.";

    private static string Shown(ReadOnlySpan<char> text) => text[..Math.Min(text.Length, ShownMax)].ToString();
}

/// <summary>The outcome of reading a URL: exactly one of the two is not null.</summary>
/// <param name="Url">What it asks for.</param>
/// <param name="Refusal">The first thing in it that is not allowed.</param>
public readonly record struct PictureUrlReading(PictureUrl? Url, PictureUrlRefusal? Refusal);
