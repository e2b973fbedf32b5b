namespace Millrace.Imaging.Transforms;

/// <summary>Describes an invalid transform parameter.</summary>
/// <param name="Parameter">The name from the request, truncated to 100 characters.</param>
/// <param name="Value">The value from the request, truncated to 100 characters.</param>
/// <param name="Allowed">A human-readable description of the allowed values.</param>
public sealed record TransformRefusal(string Parameter, string Value, string Allowed)
{
    private const int ShownMax = 100;

    /// <summary>Whether the parameter name is unknown, in which case the value was not validated.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The suggested correction for an unknown name, or null if no parameter is similar.</summary>
    public string? Meant { get; init; }

    /// <summary>Creates an error, truncating the parameter name and value.</summary>
    internal static TransformRefusal Of(string parameter, string value, string allowed) =>
        new(Shown(parameter), Shown(value), allowed);

    /// <summary>Returns a message with the parameter, the rejected value and the allowed values.</summary>
    public override string ToString() => (IsUnknown, Meant) switch
    {
        (false, _) => $"{Parameter}: '{Value}' is not allowed; use {Allowed}.",
        (_, null) => $"Unknown parameter '{Parameter}'; use {Allowed}.",
        _ => $"Unknown parameter '{Parameter}'. Did you mean '{Meant}'?",
    };

    private static string Shown(string text) => text.Length > ShownMax ? text[..ShownMax] : text;
}

/// <summary>The result of parsing a transform: either the transform or the first error.</summary>
public readonly record struct TransformParsing(Transform? Transform, TransformRefusal? Refusal);
