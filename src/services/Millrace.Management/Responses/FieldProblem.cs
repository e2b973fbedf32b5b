using Millrace.Imaging.Text;

namespace Millrace.Management.Responses;

/// <summary>Problems of a single field or query parameter.</summary>
internal static class FieldProblem
{
    private const int NameLengthMax = 100;

    /// <summary>A field or query parameter that may not hold what it holds.</summary>
    public static Problem Of(string name, string found, string allowed) =>
        new(ProblemKinds.BadField, $"'{name}' is not as expected: {found}. {ProblemKinds.BadField.Advice}")
        {
            Parameter = name,
            Allowed = allowed,
        };

    /// <summary>A field or query parameter that is none, with the one that was probably meant.</summary>
    /// <param name="what"><c>field</c> or <c>query parameter</c>.</param>
    /// <param name="name">As the caller wrote it.</param>
    /// <param name="known">Those that there are.</param>
    public static Problem Unknown(string what, string name, IReadOnlyList<string> known)
    {
        var shown = name.Length > NameLengthMax ? name[..NameLengthMax] + "…" : name;
        return new(ProblemKinds.BadField, $"There is no {what} '{shown}' here.{NearestName.Hint(name, known)}")
        {
            Parameter = shown,
            Allowed = known.Count == 0 ? $"no {what}" : string.Join(", ", known),
        };
    }
}
