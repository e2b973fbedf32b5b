namespace Millrace.Edge.Admission.State;

/// <summary>
/// An indexed binary max-heap of the tenants whose requests can be shed. Keys can be updated in place, so admitting or
/// finishing a request does not require a scan of all tenants.
/// </summary>
internal sealed class SheddingHeap
{
    private readonly List<TenantLoad> _heap = [];

    /// <summary>The tenant with the largest key, or null if the heap is empty.</summary>
    public TenantLoad? First => _heap.Count > 0 ? _heap[0] : null;

    /// <summary>All tenants in the heap. The first element has the largest key; the rest are unordered.</summary>
    public IReadOnlyList<TenantLoad> All => _heap;

    /// <summary>Sets a tenant's key. A key of 0 removes the tenant.</summary>
    public void Set(TenantLoad load, double key)
    {
        if (key <= 0)
        {
            Remove(load);
            return;
        }
        load.Key = key;
        if (load.Index < 0)
        {
            _heap.Add(load);
            load.Index = _heap.Count - 1;
        }
        SiftUp(load.Index);
        SiftDown(load.Index);
    }

    private void Remove(TenantLoad load)
    {
        var hole = load.Index;
        if (hole < 0) return;
        var last = _heap[^1];
        _heap.RemoveAt(_heap.Count - 1);
        load.Index = -1;
        if (last == load) return;
        Put(hole, last);
        SiftUp(hole);
        SiftDown(last.Index);
    }

    private void SiftUp(int index)
    {
        while (index > 0 && _heap[(index - 1) / 2].Key < _heap[index].Key)
        {
            Swap(index, (index - 1) / 2);
            index = (index - 1) / 2;
        }
    }

    private void SiftDown(int index)
    {
        while (true)
        {
            var greatest = index;
            if (IsGreater((2 * index) + 1, greatest)) greatest = (2 * index) + 1;
            if (IsGreater((2 * index) + 2, greatest)) greatest = (2 * index) + 2;
            if (greatest == index) return;
            Swap(index, greatest);
            index = greatest;
        }
    }

    private bool IsGreater(int child, int than) => child < _heap.Count && _heap[child].Key > _heap[than].Key;

    private void Swap(int one, int other)
    {
        var held = _heap[one];
        Put(one, _heap[other]);
        Put(other, held);
    }

    private void Put(int index, TenantLoad load)
    {
        _heap[index] = load;
        load.Index = index;
    }
}
