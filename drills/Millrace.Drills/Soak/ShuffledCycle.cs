namespace Millrace.Drills.Soak;

/// <summary>Returns all items in random order before repeating any, so that every seed covers every item.</summary>
internal sealed class ShuffledCycle<T>(IEnumerable<T> items, Random random)
{
    private readonly T[] _items = [.. items];
    private int _count;

    public T Next()
    {
        var index = _count++ % _items.Length;
        if (index == 0) random.Shuffle(_items);
        return _items[index];
    }
}
