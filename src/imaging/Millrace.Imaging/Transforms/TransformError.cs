namespace Millrace.Imaging.Transforms;

/// <summary>Describes an invalid transform parameter.</summary>
/// <param name="Parameter">The name from the request, truncated to 100 characters.</param>
/// <param name="Value">The value from the request, truncated to 100 characters.</param>
/// <param name="Allowed">A human-readable description of the allowed values.</param>
public sealed record TransformError(string Parameter, string Value, string Allowed)
{
    private const int DisplayLengthMax = 100;

    /// <summary>Whether the parameter name is unknown, in which case the value was not validated.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The suggested correction for an unknown name, or null if no parameter is similar.</summary>
    public string? Suggestion { get; init; }

    /// <summary>Creates an error, truncating the parameter name and value.</summary>
    internal static TransformError Create(string parameter, string value, string allowed) =>
        new(Truncate(parameter), Truncate(value), allowed);

    /// <summary>Returns a message with the parameter, the rejected value and the allowed values.</summary>
    public override string ToString() => (IsUnknown, Suggestion) switch
    {
        (false, _) => $"{Parameter}: '{Value}' is not allowed; use {Allowed}.",
        (_, null) => $"Unknown parameter '{Parameter}'; use {Allowed}.",
        _ => $"Unknown parameter '{Parameter}'. Did you mean '{Suggestion}'?",
    };

    private static string Truncate(string text) => text.Length > DisplayLengthMax ? text[..DisplayLengthMax] : text;
}

/// <summary>A transform, with what its parameters say beyond the canonical form.</summary>
/// <param name="NamesPosition">
/// Whether the parameters include a gravity or a crop rectangle, which overrides a <see cref="FocalPoint"/>. The
/// canonical transform cannot tell, because it omits <c>gravity=center</c>.
/// </param>
public sealed record ParsedTransform(Transform Transform, bool NamesPosition);
