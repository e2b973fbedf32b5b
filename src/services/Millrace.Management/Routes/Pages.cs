namespace Millrace.Management.Routes;

/// <summary>Paginates lists that are fully loaded in memory.</summary>
internal static class Pages
{
    /// <summary>Returns the requested page. The page is empty if the cursor matches no item.</summary>
    public static Page<T> Create<T>(PageRequest request, IReadOnlyList<T> all, Func<T, string> name)
    {
        var rest = request.After is null ? all : [.. all.SkipWhile(each => name(each) != request.After).Skip(1)];
        T[] items = [.. rest.Take(request.Limit)];
        return new Page<T>(items, rest.Count > items.Length ? name(items[^1]) : null);
    }
}
