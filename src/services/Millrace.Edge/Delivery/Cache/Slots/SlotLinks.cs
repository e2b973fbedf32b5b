namespace Millrace.Edge.Delivery.Cache.Slots;

/// <summary>
/// Doubly linked lists of slots, which are positive array indexes. A list is represented by its first slot, and a slot
/// is in at most one list. Each slot takes 8 bytes. Not thread-safe.
/// </summary>
internal sealed class SlotLinks
{
    /// <summary>The end of a list, or an empty list.</summary>
    public const int None = 0;

    // The previous slot of a list's first slot is its last slot.
    private readonly PagedArray<(int Previous, int Next)> _links = new();

    public int GetNext(int slot) => _links[slot].Next;

    public void Append(ref int first, int slot)
    {
        if (first == None)
        {
            _links[slot] = (slot, None);
            first = slot;
            return;
        }
        var last = _links[first].Previous;
        _links[slot] = (last, None);
        _links[last].Next = slot;
        _links[first].Previous = slot;
    }

    public void Remove(ref int first, int slot)
    {
        var (previous, next) = _links[slot];
        if (slot == first) first = next;
        else _links[previous].Next = next;
        if (next != None) _links[next].Previous = previous;
        else if (first != None) _links[first].Previous = previous;
    }
}
