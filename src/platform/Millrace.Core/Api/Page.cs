using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>One page of a list.</summary>
public sealed record Page<T>(
    [property: Description("The items on this page.")] IReadOnlyList<T> Items,
    [property: Description("Cursor to pass as the 'after' parameter for the next page. Null on the last page.")]
    string? Next);
