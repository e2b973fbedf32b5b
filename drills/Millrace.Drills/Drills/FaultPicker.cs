namespace Millrace.Drills.Drills;

/// <summary>Tracks which components have no active fault. Thread-safe.</summary>
internal sealed class FaultPicker
{
    private readonly Lock _lock = new();
    private readonly HashSet<MixedPart> _taken = [];

    /// <summary>Randomly selects a fault whose component is free, and reserves that component.</summary>
    public MixedFault Take(IReadOnlyList<MixedFault> all, Random random)
    {
        lock (_lock)
        {
            List<MixedFault> free = [.. all.Where(kind => !_taken.Contains(kind.Part))];
            var kind = free[random.Next(free.Count)];
            _taken.Add(kind.Part);
            return kind;
        }
    }

    /// <summary>Makes the component available for another fault.</summary>
    public void Release(MixedPart part)
    {
        lock (_lock) _taken.Remove(part);
    }
}
