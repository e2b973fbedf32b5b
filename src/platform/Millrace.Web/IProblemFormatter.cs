namespace Millrace.Web;

/// <summary>
/// A request feature that makes <see cref="ProblemWriter"/> respond in the format of another product, for clients that
/// were written for that product.
/// </summary>
public interface IProblemFormatter
{
    /// <summary>Returns the response for an error, or null to respond with problem details.</summary>
    TextProblem? Format(Problem problem);

    /// <summary>Returns the error as it is written in problem details.</summary>
    Problem Reword(Problem problem);
}

/// <summary>An error response with a plain text body, which may be empty.</summary>
public sealed record TextProblem(int Status, string Text, IReadOnlyList<(string Name, string Value)> Headers);
