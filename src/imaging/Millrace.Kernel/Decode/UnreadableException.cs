using Millrace.Imaging.Conversions;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// A decoder gives no picture, for a reason that the caller shall read. It is one of libvips' own exceptions, as
/// whoever opens a source expects those.
/// </summary>
internal sealed class UnreadableException(ConversionFailure failure, string reason) : VipsException(reason)
{
    public ConversionFailure Failure { get; } = failure;

    /// <summary>For the caller; the message may have more, of libvips.</summary>
    public string Reason { get; } = reason;

    /// <summary>The pixels are missing or broken.</summary>
    public static UnreadableException Damaged(string format) =>
        new(ConversionFailure.Damaged, $"The {format} is damaged: its pixels end early or do not decode.");

    /// <summary>The file is sound, and of a kind that is not read.</summary>
    public static UnreadableException Unsupported(string reason) => new(ConversionFailure.UnsupportedFormat, reason);
}
