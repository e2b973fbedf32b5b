using Millrace.Imaging.Text;

namespace Millrace.Web.Operations;

/// <summary>Creates errors for a single field or query parameter. Each service has its own kind for them.</summary>
public static class FieldProblems
{
    private const int NameLengthMax = 100;

    /// <summary>Creates an error for an invalid value.</summary>
    public static Problem ForInvalid(this ProblemKind kind, string name, string found, string allowed) =>
        Problem.Create(kind, $"Invalid '{name}': {found}.") with { Parameter = name, Allowed = allowed };

    /// <summary>Creates an error for an unknown name, and suggests the closest valid name.</summary>
    /// <param name="what">Either <c>field</c> or <c>query parameter</c>.</param>
    /// <param name="name">The name sent by the client.</param>
    /// <param name="known">The valid names.</param>
    public static Problem ForUnknown(this ProblemKind kind, string what, string name, IReadOnlyList<string> known) =>
        new(kind, $"Unknown {what} '{Truncate(name)}'.{NearestName.Hint(name, known)}")
        {
            Parameter = Truncate(name),
            Allowed = known.Count == 0 ? $"no {what}s" : string.Join(", ", known),
        };

    /// <summary>Truncates a client-supplied name for use in a response.</summary>
    public static string Truncate(string name) => name.Length <= NameLengthMax ? name : name[..NameLengthMax];
}
