namespace Millrace.Management.Responses;

/// <summary>Creates the management API's error for a single field or query parameter.</summary>
internal static class FieldProblem
{
    public static Problem Invalid(string name, string found, string allowed) =>
        ProblemKinds.BadField.ForInvalid(name, found, allowed);
}
