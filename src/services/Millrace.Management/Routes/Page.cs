using System.ComponentModel;

namespace Millrace.Management.Routes;

/// <summary>A part of a list.</summary>
/// <param name="Items">In the list's order.</param>
/// <param name="Next">What to send as <c>after</c> for the part that follows; null: none does.</param>
internal sealed record Page<T>(
    [property: Description("In the list's order.")] IReadOnlyList<T> Items,
    [property: Description("What to send as after for the part that follows; null: none does.")] string? Next);

/// <summary>Makes parts of lists that are read whole.</summary>
internal static class Pages
{
    /// <summary>The part that is asked for; empty when there is nothing of the name that it shall follow.</summary>
    public static Page<T> Of<T>(PageRequest request, IReadOnlyList<T> all, Func<T, string> name)
    {
        var rest = request.After is null ? all : [.. all.SkipWhile(each => name(each) != request.After).Skip(1)];
        T[] items = [.. rest.Take(request.Limit)];
        return new Page<T>(items, rest.Count > items.Length ? name(items[^1]) : null);
    }
}
