using Microsoft.AspNetCore.Http;
using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>
/// The query parameters that an endpoint accepts. Other parameters are rejected, so that a mistyped name does not
/// silently fall back to the default value.
/// </summary>
internal sealed class QueryNames
{
    private readonly IReadOnlyList<string>? _names;

    private QueryNames(IReadOnlyList<string>? names) => _names = names;

    /// <summary>Accepts no query parameters.</summary>
    public static QueryNames None { get; } = new([]);

    /// <summary>
    /// Ignores unknown parameters. Use only for endpoints called by health probes, browsers, or edges, which may run a
    /// newer release during a rolling upgrade.
    /// </summary>
    public static QueryNames Any { get; } = new(null);

    /// <summary>Whether unknown parameters are rejected.</summary>
    public bool IsStrict => _names is not null;

    /// <summary>Accepts the given parameter names, ignoring case.</summary>
    public static QueryNames Create(params IReadOnlyList<string> names) => new(names);

    /// <summary>Validates a query. Returns an error, or null if the query is valid.</summary>
    public Problem? Check(IQueryCollection query)
    {
        if (_names is null) return null;
        foreach (var (name, values) in query)
        {
            if (!_names.Contains(name, StringComparer.OrdinalIgnoreCase))
                return FieldProblem.Unknown("query parameter", name, _names);
            if (values.Count > 1) return FieldProblem.Invalid(name, "the parameter is repeated", "a single value");
        }
        return null;
    }
}
