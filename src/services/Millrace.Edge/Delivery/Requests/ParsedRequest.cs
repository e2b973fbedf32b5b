using System.Runtime.CompilerServices;
using Millrace.Originals;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>
/// A request whose original and watermarks may not have been resolved. Its copies share the last cache key, because
/// most requests resolve to what the previous one did. Thread-safe.
/// </summary>
internal sealed record ParsedRequest(ImageRequest Request)
{
    private readonly StrongBox<KnownKey?> _last = new();

    /// <param name="resolved"><see cref="Request"/> with its original and its watermarks.</param>
    public UInt128 GetKey(ImageRequest resolved)
    {
        if (resolved.Watermarks.Count > 0) return CacheKey.Compute(resolved);
        var original = resolved.Original?.Stored;
        if (_last.Value is { } last && ReferenceEquals(last.Original, original)) return last.Key;
        return (_last.Value = new(original, CacheKey.Compute(resolved))).Key;
    }

    private sealed record KnownKey(StoredOriginal? Original, UInt128 Key);
}
