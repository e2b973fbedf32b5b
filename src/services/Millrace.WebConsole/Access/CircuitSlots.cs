namespace Millrace.WebConsole.Access;

/// <summary>Limits the number of connected browser tabs, in total and per user. Thread-safe.</summary>
internal sealed class CircuitSlots(int totalMax, int ownerMax)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _byOwner = new(StringComparer.Ordinal);
    private int _total;

    public bool TryTake(string owner)
    {
        lock (_lock)
        {
            var own = _byOwner.GetValueOrDefault(owner);
            if (_total >= totalMax || own >= ownerMax) return false;
            _byOwner[owner] = own + 1;
            _total++;
            return true;
        }
    }

    public void Release(string owner)
    {
        lock (_lock)
        {
            if (--_byOwner[owner] == 0) _byOwner.Remove(owner);
            _total--;
        }
    }
}
