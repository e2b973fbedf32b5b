using Millrace.Imaging.Text;

namespace Millrace.Edge.Http.Problems;

/// <summary>Tells of names that nobody reads, each with the nearest one that somebody does.</summary>
internal static class UnknownName
{
    private const int ShownMax = 100;

    /// <summary>The answer to a query's parameter that its address does not read.</summary>
    public static Problem InQuery(string name, IReadOnlyList<string> names) =>
        Problem.Of(
            ProblemKinds.BadParameter,
            $"'{Shown(name)}' is no parameter of this address.{NearestName.Hint(name, names)}") with
        {
            Parameter = Shown(name),
            Allowed = names.Count == 0 ? "no parameter" : "one of the parameters " + string.Join(", ", names),
        };

    /// <summary>A name as answers show it, which need not be short.</summary>
    public static string Shown(string name) => name.Length <= ShownMax ? name : name[..ShownMax];
}
