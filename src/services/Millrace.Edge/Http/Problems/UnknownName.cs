using Millrace.Imaging.Text;

namespace Millrace.Edge.Http.Problems;

/// <summary>Builds errors for unknown parameter names, with a suggestion for the closest valid name.</summary>
internal static class UnknownName
{
    private const int DisplayLengthMax = 100;

    /// <summary>Creates the error for a query parameter that the endpoint does not support.</summary>
    public static Problem InQuery(string name, IReadOnlyList<string> names) =>
        Problem.Create(
            ProblemKinds.BadParameter,
            $"'{Truncate(name)}' is not a parameter of this endpoint.{NearestName.Hint(name, names)}") with
        {
            Parameter = Truncate(name),
            Allowed = names.Count == 0 ? "no parameters" : "one of the parameters " + string.Join(", ", names),
        };

    /// <summary>Truncates a client-supplied name for use in a response.</summary>
    public static string Truncate(string name) => name.Length <= DisplayLengthMax ? name : name[..DisplayLengthMax];
}
