using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Callers;

/// <summary>The header that names the operator who changes something through the internal API, for the log.</summary>
internal static class OperatorHeader
{
    public const string Name = "Millrace-Operator";

    public static Result<string, Problem> Read(HttpRequest request)
    {
        if (request.Headers[Name].ToString() is { Length: > 0 and <= 64 } name) return name;
        const string detail = $"The {Name} header must contain the operator's name (1 to 64 characters).";
        return new Problem(ProblemKinds.BadParameter, detail) { Parameter = Name };
    }
}
