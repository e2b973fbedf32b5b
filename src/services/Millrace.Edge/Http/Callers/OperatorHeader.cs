using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Http.Callers;

/// <summary>The header that names the operator who changes something through the internal API, for the log.</summary>
internal static class OperatorHeader
{
    public const string Name = "Millrace-Operator";

    public const string InvalidMessage = $"The {Name} header must contain the operator's name (1 to 64 characters).";

    /// <summary>Returns the operator's name, or null if it is missing or too long.</summary>
    public static string? Read(HttpRequest request) =>
        request.Headers[Name].ToString() is { Length: > 0 and <= 64 } name ? name : null;
}
