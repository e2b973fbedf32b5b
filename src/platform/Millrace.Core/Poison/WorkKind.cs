using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Core.Poison;

/// <summary>
/// The combination of source format and output format by which a tenant's crashes are counted. The categories are
/// coarse enough to detect a series of different poison images, while leaving the tenant's other work unaffected.
/// </summary>
/// <param name="Text">
/// <c>source/result</c>, at most <see cref="LengthMax"/> characters. Empty for <see cref="None"/>.
/// </param>
public readonly record struct WorkKind(string Text)
{
    /// <summary>Maximum length of <see cref="Text"/>.</summary>
    public const int LengthMax = 40;

    /// <summary>
    /// Marks a crash that does not count toward the tenant's crash limit, because the machine, an operator or a large
    /// but legitimate image may have caused it.
    /// </summary>
    public static WorkKind None { get; } = new("");

    /// <summary>Returns the kind of work for a request.</summary>
    /// <param name="transform">The transform. Its output format must already be resolved (not <c>auto</c>).</param>
    public static WorkKind From(ImageFormat source, Transform transform) =>
        new($"{source.Name()}/{transform.GetOutputFormat(source).Name()}");

    public override string ToString() => Text;
}
