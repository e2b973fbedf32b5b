using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Core.Poison;

/// <summary>
/// What a tenant's deaths are counted by: the formats that an image is made from and into. There are few of them, so
/// that a stream of different images that kill is noticed, and the tenant's other work goes on as before.
/// </summary>
/// <param name="Text">
/// <c>source/result</c>, at most <see cref="LengthMax"/> characters; empty: <see cref="None"/>.
/// </param>
public readonly record struct WorkKind(string Text)
{
    /// <summary>Longest <see cref="Text"/>.</summary>
    public const int LengthMax = 40;

    /// <summary>
    /// Of a death that is held against no kind of work: the machine, an operator, or the size of an honest image may
    /// have been why.
    /// </summary>
    public static WorkKind None { get; } = new("");

    /// <summary>The kind of one request.</summary>
    /// <param name="source">Format of the image.</param>
    /// <param name="transform">Its format is not auto.</param>
    public static WorkKind Of(ImageFormat source, Transform transform) =>
        new($"{source.Name()}/{transform.ResultFormat(source).Name()}");

    public override string ToString() => Text;
}
