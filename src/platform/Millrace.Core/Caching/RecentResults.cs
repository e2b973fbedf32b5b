namespace Millrace.Core.Caching;

/// <summary>
/// Remembers the results of a pure function for texts that recur in most requests, such as transforms and build names.
/// A text replaces any other text in its slot, so the memory is bounded. Thread-safe.
/// </summary>
public sealed class RecentResults<T>(Func<string, T> compute)
{
    private const int SlotCount = 512;
    private const int TextLengthMax = 512;

    private readonly Slot?[] _slots = new Slot?[SlotCount];

    public T Get(string text)
    {
        if (text.Length > TextLengthMax) return compute(text);
        ref var place = ref _slots[(uint)text.GetHashCode(StringComparison.Ordinal) % SlotCount];
        var slot = place;
        if (slot?.Text != text) place = slot = new(text, compute(text));
        return slot.Result;
    }

    private sealed record Slot(string Text, T Result);
}
