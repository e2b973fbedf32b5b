using Microsoft.AspNetCore.Http;
using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>
/// The query parameters that an address takes. Another one is refused: whoever mistypes a name would otherwise get the
/// default, and not know.
/// </summary>
internal sealed class QueryNames
{
    private readonly IReadOnlyList<string>? _names;

    private QueryNames(IReadOnlyList<string>? names) => _names = names;

    /// <summary>It takes none.</summary>
    public static QueryNames None { get; } = new([]);

    /// <summary>
    /// It passes over what it does not know: only for probes, browsers, and edges of a later release, which would be
    /// cut off while a region is upgraded.
    /// </summary>
    public static QueryNames Any { get; } = new(null);

    /// <summary>Whether others are refused.</summary>
    public bool IsStrict => _names is not null;

    /// <summary>It takes these; their case does not count.</summary>
    public static QueryNames Of(params IReadOnlyList<string> names) => new(names);

    /// <summary>What is wrong with a query; null: nothing.</summary>
    public Problem? Check(IQueryCollection query)
    {
        if (_names is null) return null;
        foreach (var (name, values) in query)
        {
            if (!_names.Contains(name, StringComparer.OrdinalIgnoreCase))
                return FieldProblem.Unknown("query parameter", name, _names);
            if (values.Count > 1) return FieldProblem.Of(name, "it is there more than once", "one value");
        }
        return null;
    }
}
