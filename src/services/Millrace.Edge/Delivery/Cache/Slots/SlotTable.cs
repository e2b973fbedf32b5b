namespace Millrace.Edge.Delivery.Cache.Slots;

/// <summary>
/// A hash table that finds slots by a key that is stored elsewhere. Several slots can have the same key. Each slot
/// takes 10 to 12 bytes. Not thread-safe.
/// </summary>
/// <param name="getKey">Returns the key of a slot, which must not change while the slot is in the table.</param>
internal sealed class SlotTable<TKey>(Func<int, TKey> getKey)
    where TKey : struct, IEquatable<TKey>
{
    private const int SlotsPerBucketMax = 2;

    private readonly SlotLinks _links = new();
    private int[] _buckets = new int[16];
    private int _count;

    /// <summary>Returns the first slot with the key, or <see cref="SlotLinks.None"/>.</summary>
    public int Find(TKey key) => FindFrom(GetBucket(key), key);

    /// <summary>Returns the next slot with the same key, or <see cref="SlotLinks.None"/>.</summary>
    public int FindNext(int slot) => FindFrom(_links.GetNext(slot), getKey(slot));

    public void Add(int slot)
    {
        _count++;
        if (_count > _buckets.Length * SlotsPerBucketMax) Grow();
        _links.Append(ref GetBucket(getKey(slot)), slot);
    }

    public void Remove(int slot)
    {
        _count--;
        _links.Remove(ref GetBucket(getKey(slot)), slot);
    }

    private int FindFrom(int slot, TKey key)
    {
        while (slot != SlotLinks.None && !getKey(slot).Equals(key)) slot = _links.GetNext(slot);
        return slot;
    }

    private ref int GetBucket(TKey key) => ref _buckets[HashCode.Combine(key) & (_buckets.Length - 1)];

    private void Grow()
    {
        var old = _buckets;
        _buckets = new int[2 * old.Length];
        foreach (var first in old)
        {
            for (var slot = first; slot != SlotLinks.None;)
            {
                var next = _links.GetNext(slot);
                _links.Append(ref GetBucket(getKey(slot)), slot);
                slot = next;
            }
        }
    }
}
