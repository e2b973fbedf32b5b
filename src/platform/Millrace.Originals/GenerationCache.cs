namespace Millrace.Originals;

/// <summary>
/// A size-limited cache with two generations. When the current generation is full, the values that were not used
/// during it are dropped. Thread-safe.
/// </summary>
internal sealed class GenerationCache<TValue>(long bytesMax, Func<TValue, long> estimateBytes)
    where TValue : class
{
    private readonly Lock _lock = new();
    private Dictionary<string, TValue> _current = new(StringComparer.Ordinal);
    private Dictionary<string, TValue> _previous = new(StringComparer.Ordinal);
    private long _bytes;

    public TValue? Find(string key)
    {
        lock (_lock)
        {
            if (_current.TryGetValue(key, out var value)) return value;
            if (_previous.TryGetValue(key, out value)) Set(key, value);
            return value;
        }
    }

    public void Set(string key, TValue value)
    {
        lock (_lock)
        {
            if (_bytes >= bytesMax / 2) (_previous, _current, _bytes) = (_current, new(StringComparer.Ordinal), 0);
            if (_current.TryGetValue(key, out var replaced)) _bytes -= estimateBytes(replaced);
            _current[key] = value;
            _bytes += estimateBytes(value);
        }
    }
}
