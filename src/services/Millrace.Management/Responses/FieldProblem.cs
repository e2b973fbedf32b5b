using Millrace.Imaging.Text;

namespace Millrace.Management.Responses;

/// <summary>Creates errors for a single field or query parameter.</summary>
internal static class FieldProblem
{
    private const int NameLengthMax = 100;

    /// <summary>Creates an error for an invalid value.</summary>
    public static Problem Invalid(string name, string found, string allowed) =>
        new(ProblemKinds.BadField, $"Invalid '{name}': {found}. {ProblemKinds.BadField.Advice}")
        {
            Parameter = name,
            Allowed = allowed,
        };

    /// <summary>Creates an error for an unknown name, and suggests the closest valid name.</summary>
    /// <param name="what">Either <c>field</c> or <c>query parameter</c>.</param>
    /// <param name="name">The name sent by the client.</param>
    /// <param name="known">The valid names.</param>
    public static Problem Unknown(string what, string name, IReadOnlyList<string> known)
    {
        var shown = name.Length > NameLengthMax ? name[..NameLengthMax] + "…" : name;
        return new(ProblemKinds.BadField, $"Unknown {what} '{shown}'.{NearestName.Hint(name, known)}")
        {
            Parameter = shown,
            Allowed = known.Count == 0 ? $"no {what}s" : string.Join(", ", known),
        };
    }
}
