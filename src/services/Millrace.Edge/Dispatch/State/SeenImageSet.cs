using System.Globalization;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// A bounded set of image hashes, stored in two generations. When the young generation is full, it replaces the old
/// one. A lookup moves the hash back to the young generation. Each hash is truncated to 128 bits, which takes 16 bytes
/// and makes accidental collisions negligible.
/// </summary>
internal sealed class SeenImageSet(int hashesMax)
{
    private const int DigitsKept = 32;

    private readonly int _generationMax = Math.Max(1, hashesMax / 2);
    private HashSet<UInt128> _young = [];
    private HashSet<UInt128> _old = [];

    public int Count => _young.Count + _old.Count;

    public bool Contains(string contentHash)
    {
        var key = ToKey(contentHash);
        if (_young.Contains(key)) return true;
        if (!_old.Remove(key)) return false;
        Add(key);
        return true;
    }

    public void Add(string contentHash) => Add(ToKey(contentHash));

    public void Remove(string contentHash)
    {
        var key = ToKey(contentHash);
        _young.Remove(key);
        _old.Remove(key);
    }

    private void Add(UInt128 key)
    {
        if (_young.Count >= _generationMax) (_young, _old) = ([], _young);
        _young.Add(key);
        _old.Remove(key);
    }

    private static UInt128 ToKey(string contentHash) => UInt128.Parse(
        contentHash.AsSpan(0, DigitsKept), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
