namespace Millrace.Connections;

/// <summary>
/// A server rejected a request, or its response shows that the request cannot succeed. Retrying would not help.
/// </summary>
internal sealed class RequestRejectedException(string message) : Exception(message)
{
    private const int NamesMax = 20;

    /// <summary>Creates the error for a name that is not in a list.</summary>
    public static RequestRejectedException NotListed(string name, IEnumerable<string> names) =>
        new($"'{name}' was not found. " + (names.Take(NamesMax + 1).ToList() is { Count: > 0 } known
            ? $"The list contains {string.Join(", ", known.Take(NamesMax))}{(known.Count > NamesMax ? ", …" : ".")}"
            : "The list is empty."));
}
