namespace Millrace.Edge.Delivery.Cache.Slots;

/// <summary>
/// An array that grows by one page at a time. Unlike a list, it never holds two copies of its elements while it grows.
/// Not thread-safe.
/// </summary>
internal sealed class PagedArray<T>
    where T : struct
{
    private const int PageLength = 1024;

    private readonly List<T[]> _pages = [];

    public ref T this[int index]
    {
        get
        {
            while (index / PageLength >= _pages.Count) _pages.Add(new T[PageLength]);
            return ref _pages[index / PageLength][index % PageLength];
        }
    }
}
