using System.Text.Json;

namespace Millrace.Jobs;

/// <summary>
/// The server rejected a request, and retrying would not help. The message is the server's error text.
/// </summary>
internal sealed class RequestRejectedException(string message, bool concernsAll = false) : Exception(message)
{
    private static readonly string[] MessageFields = ["title", "detail", "allowed"];

    /// <summary>
    /// Whether the error would apply to every other image too, such as an invalid API key or an unknown endpoint.
    /// </summary>
    public bool AffectsAllRequests { get; } = concernsAll;

    /// <summary>Formats an RFC 9457 problem details object as a message.</summary>
    public static string FormatProblem(JsonElement problem)
    {
        var parts = MessageFields
            .Select(name => problem.TryGetProperty(name, out var part) ? part.ToString() : "")
            .Where(part => part.Length > 0)
            .Select(part => part.TrimEnd('.'));
        return string.Join(": ", parts) + ".";
    }
}
