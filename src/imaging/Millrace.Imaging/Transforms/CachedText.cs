namespace Millrace.Imaging.Transforms;

/// <summary>
/// Remembers the text of a transform, which each request needs several times. All values are equal, so that a field of
/// this type does not affect the equality of transforms. Thread-safe.
/// </summary>
internal record struct CachedText
{
    private Tuple<Transform, string>? _written;

    public string Get(Transform owner)
    {
        // A with-expression copies this field into a transform that has another text.
        if (_written is { } written && ReferenceEquals(written.Item1, owner)) return written.Item2;
        var text = TransformSerializer.Write(owner);
        _written = new(owner, text);
        return text;
    }

    public readonly bool Equals(CachedText other) => true;

    public override readonly int GetHashCode() => 0;
}
