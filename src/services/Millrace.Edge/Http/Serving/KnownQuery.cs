using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// Which parameters an address reads from its query. Any other is refused before the address is asked: it would change
/// nothing, and its sender would not know.
/// </summary>
/// <param name="Names">
/// In any case of their letters; null: the address looks after its query itself, or passes over what it does not know.
/// </param>
internal sealed record KnownQuery(IReadOnlyList<string>? Names)
{
    /// <summary>Goes on with a request, or refuses it for its query.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var known = context.GetEndpoint()?.Metadata.GetMetadata<KnownQuery>();
        return known?.Names is { } names && Check(context.Request, names) is { } problem
            ? ProblemWriter.WriteAsync(context, problem)
            : next(context);
    }

    // What is not read is told where it stands; one that came twice would be read as neither.
    private static Problem? Check(HttpRequest request, IReadOnlyList<string> names)
    {
        foreach (var (name, values) in request.Query)
        {
            if (!names.Contains(name, StringComparer.OrdinalIgnoreCase))
                return UnknownName.InQuery(name, names) with { Closes = !HttpMethods.IsGet(request.Method) };
            if (values.Count > 1)
                return Problem.Of(ProblemKinds.BadParameter) with { Parameter = name, Allowed = "it once" };
        }
        return null;
    }
}

/// <summary>Says what addresses read from their query, where they are mapped.</summary>
internal static class KnownQueries
{
    /// <summary>The address reads these parameters; of those said before, for a group, none holds any more.</summary>
    public static TBuilder Reads<TBuilder>(this TBuilder route, params string[] names)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(names));

    /// <summary>
    /// The address passes over what it does not know: only for workers, as one of a later release would be cut off
    /// while a region is upgraded.
    /// </summary>
    public static TBuilder ReadsWhatItKnows<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(Names: null));

    /// <summary>The address refuses what it does not know by itself, or is a page with scripts of its own.</summary>
    public static TBuilder ReadsItself<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(Names: null));
}
